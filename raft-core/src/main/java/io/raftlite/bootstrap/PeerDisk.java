package io.raftlite.bootstrap;

import io.raftlite.EntryId;

/**
 * What the response of a member shows of its disk.
 *
 * @param recoveries how often the log on that disk was recovered from a lost majority
 * @param isPending whether the last recovery has had no leader yet. It can still be withdrawn, so it binds nobody; but an unmarked drill may get
 *     its leader just while production restarts, so it is overruled already
 * @param bindsAt the {@link BindingProof.Survivor#stamp} of a binding recovery; else {@link EntryId#ZERO}
 * @hidden
 */
public record PeerDisk(long incarnation, long recoveries, boolean isPending, EntryId bindsAt) {

    /** The request has failed, or the response shows no log. */
    public static final PeerDisk UNKNOWN = new PeerDisk(0, 0);

    /** The node runs, but cannot show this log yet. */
    public static final PeerDisk STARTING = new PeerDisk(0, 0, true);

    public PeerDisk(long incarnation, long recoveries, boolean isPending) {
        this(incarnation, recoveries, isPending, EntryId.ZERO);
    }

    public PeerDisk(long incarnation, long recoveries) {
        this(incarnation, recoveries, false);
    }
}
