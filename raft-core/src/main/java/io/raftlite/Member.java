package io.raftlite;

/**
 * A member of a configuration.
 *
 * @param id its permanent identity
 * @param address where it is reached now; interpreted by the transport
 * @param kind whether it votes
 * @param incarnation the incarnation of this member, or 0 if not yet known. Another incarnation, which means a wiped
 *     disk, is refused until the member is {@linkplain RepairStep repaired}
 */
@HasDerivedGetters
public record Member(NodeId id, String address, Kind kind, long incarnation) implements Comparable<Member> {
    /** The maximum length of an address. */
    public static final int MAX_ADDRESS_CHARACTERS = 1_024;

    /**
     * The incarnation that no server has. A leader gives it to a member that lacks entries which it had confirmed, and
     * in the first {@linkplain RepairStep step of a repair}. Every server refuses the member until the second step.
     */
    public static final long NO_DISK = EntryId.MAX;

    /** The kinds of members. */
    public enum Kind {
        /** Votes, and counts for commitment. */
        VOTER(0),
        /** Receives the log, but does not vote. */
        LEARNER(1),
        /** A learner that becomes a voter as soon as it has caught up. */
        JOINING(2),
        /** Votes only in the old half of a joint configuration, and is removed when that ends. */
        LEAVING(3);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        /** Returns the number for this kind on the wire and on disk. */
        public int code() {
            return code;
        }

        static Kind of(int code) {
            for (Kind kind : values()) {
                if (kind.code == code) {
                    return kind;
                }
            }
            throw new IllegalArgumentException(
                    "member has the unknown kind " + code + ": it was written by a newer version");
        }
    }

    public Member {
        if (id.isNone()) {
            throw new IllegalArgumentException("a member needs an id");
        }
        if (address.length() > MAX_ADDRESS_CHARACTERS) {
            throw new IllegalArgumentException(
                    "an address has at most " + MAX_ADDRESS_CHARACTERS + " characters, not " + address.length());
        }
        EntryId.requireInRange("incarnation", incarnation);
    }

    /** Returns a member without a known incarnation. */
    public static Member of(NodeId id, String address, Kind kind) {
        return new Member(id, address, kind, 0);
    }

    /** Returns this member with another kind. */
    public Member as(Kind other) {
        return new Member(id, address, other, incarnation);
    }

    /** Returns this member with another address. */
    public Member at(String other) {
        return new Member(id, other, kind, incarnation);
    }

    /** Returns this member with a known incarnation. */
    public Member boundTo(long other) {
        return new Member(id, address, kind, other);
    }

    /** Returns whether this member is refused because it lacked entries which it had confirmed. */
    public boolean isForgetful() {
        return incarnation == NO_DISK;
    }

    /** Returns whether the first {@linkplain RepairStep step of a repair} is taken: it has no vote, and every disk of it is refused. */
    public boolean isBarred() {
        return isForgetful() && (kind == Kind.JOINING || kind == Kind.LEARNER);
    }

    /** Returns whether a server with this incarnation is, or may be, this member. */
    boolean admits(long other) {
        return incarnation == 0 || incarnation == other;
    }

    /** Members are ordered by their id. */
    @Override
    public int compareTo(Member other) {
        return id.compareTo(other.id);
    }
}
