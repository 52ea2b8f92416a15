package io.raftlite.bootstrap;

/** The transport of a driver that reports {@link EvidenceListener#onDisk}. */
public interface DiskProbe {

    /** See {@link MemberBootstrap.Host#askMembers}. */
    void askMembers(long overruledDisk);
}
