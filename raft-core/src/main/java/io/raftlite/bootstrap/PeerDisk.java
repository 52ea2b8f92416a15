package io.raftlite.bootstrap;

/**
 * What the response of a member shows of its disk.
 *
 * @param recoveries how often the log on that disk was recovered from a lost majority
 */
public record PeerDisk(long incarnation, long recoveries) {

    /** The request has failed, or the response shows no log. */
    public static final PeerDisk UNKNOWN = new PeerDisk(0, 0);
}
