package io.raftlite.names;

/** Replaces the ids of members by their display names. It is called on the thread of a replica, so it must not block. */
public interface MemberNames {
    /** Turns {@code votes from [http://localhost:5001]} into {@code votes from [B]}; an id without a known name stays. */
    String replaceIds(String text);
}
