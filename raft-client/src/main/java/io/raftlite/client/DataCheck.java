package io.raftlite.client;

import io.raftlite.protocol.DigestComparison;
import java.util.List;
import java.util.Objects;

/**
 * What each member had at one index of the log. Members with the same digest have the same data.
 *
 * @param index the last entry that the compared states have
 * @param members all members, in the order of {@link ClusterStatus#nodes()}
 */
@HasDerivedGetters
public record DataCheck(long index, List<Digest> members) {
    /**
     * What one member had.
     *
     * @param name the name of the member
     * @param sha256 the digest of its state; empty if it was not compared
     * @param problem why it was not compared; empty if it was
     * @param isDown whether no process runs at its address, as far as the client can tell
     */
    @HasDerivedGetters
    public record Digest(String name, String sha256, String problem, boolean isDown) {

        /** Creates the digest of a member that runs. */
        public Digest(String name, String sha256, String problem) {
            this(name, sha256, problem, false);
        }

        public Digest {
            Objects.requireNonNull(name, "name");
            Objects.requireNonNull(sha256, "sha256");
            Objects.requireNonNull(problem, "problem");
        }

        /** Returns whether its state was compared. */
        public boolean isKnown() {
            return !sha256.isEmpty();
        }
    }

    public DataCheck {
        members = List.copyOf(members);
    }

    /** Returns whether every member that runs was compared. If not, the data of that member may be wrong or unreadable. */
    public boolean isComplete() {
        return members.stream().allMatch(member -> member.isKnown() || member.isDown());
    }

    /** Returns how many members were compared. */
    public int compared() {
        return (int) members.stream().filter(Digest::isKnown).count();
    }

    /**
     * Returns the members whose data differs from that of more than half of the compared ones. If no more than half have
     * the same, it returns all that were compared, because it is unknown which are right.
     */
    public List<Digest> differing() {
        List<Digest> known = members.stream().filter(Digest::isKnown).toList();
        String majority = DigestComparison.majority(
                        known.stream().map(Digest::sha256).toList(), known.size())
                .orElse("");
        return known.stream()
                .filter(member -> !member.sha256().equals(majority))
                .toList();
    }
}
