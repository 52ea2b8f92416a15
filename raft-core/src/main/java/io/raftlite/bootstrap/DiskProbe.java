package io.raftlite.bootstrap;

/**
 * Makes a transport report {@link EvidenceListener#onDisk}.
 *
 * @hidden
 */
public interface DiskProbe {

    /** See {@link MemberBootstrap.Host#askMembers}. */
    void askMembers(RecoveryNotice notice);
}
