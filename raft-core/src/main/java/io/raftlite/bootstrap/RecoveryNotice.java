package io.raftlite.bootstrap;

/**
 * What a member's requests and responses say about the recoveries that have left it out.
 *
 * @param overruledDisk see {@link EvidenceListener#onOverruled}
 * @hidden
 */
public record RecoveryNotice(long overruledDisk, BindingProof proof) {

    public static final RecoveryNotice NONE = new RecoveryNotice(0, BindingProof.NONE);
}
