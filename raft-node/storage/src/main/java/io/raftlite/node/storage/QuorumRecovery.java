package io.raftlite.node.storage;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Member;
import io.raftlite.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The result of a recovery from a lost quorum: the remaining members and their new cluster.
 *
 * @param cluster the id of the new cluster
 * @param configuration the remaining members, with the number of recoveries so far; it replaces every configuration
 *     with fewer
 * @param audit a line for each recovery, with the state before it
 * @param needsAllVotes whether the first election needs all survivors, and its winner jumps; false if a release before 1.3 has
 *     made the recovery, because its first leader has left no trace by which the survivors could tell that it is over
 */
record QuorumRecovery(String cluster, Configuration configuration, List<String> audit, boolean needsAllVotes) {
    private static final Pattern LAST = Pattern.compile("last-index=(\\d+) last-term=(\\d+)");

    private static final String ELECTION = "first-election";
    private static final String ALL = "all";

    /** How many no-ops follow a recovery of an earlier release. */
    private static final long LOST_ENTRIES = 100_000;

    private static final long LOST_TERMS = 1_000;

    QuorumRecovery {
        audit = List.copyOf(audit);
    }

    QuorumRecovery(String cluster, Configuration configuration, List<String> audit) {
        this(cluster, configuration, audit, true);
    }

    void encode(Map<String, Object> values) {
        values.put("recoveries", configuration.recoveries());
        values.put("recovered-cluster", cluster);
        if (needsAllVotes) {
            values.put(ELECTION, ALL);
        }
        int number = 0;
        for (Member member : configuration.members()) {
            number++;
            values.put("voter." + number, member.id().value());
            values.put("voter-address." + number, member.address());
            values.put("voter-incarnation." + number, member.incarnation());
        }
        for (int i = 0; i < audit.size(); i++) {
            values.put("recovery." + (i + 1), audit.get(i));
        }
    }

    static Optional<QuorumRecovery> decode(Map<String, String> values) {
        if (!values.containsKey("recoveries")) {
            return Optional.empty();
        }
        List<Member> members = new ArrayList<>();
        for (int number = 1; values.containsKey("voter." + number); number++) {
            members.add(new Member(
                    NodeId.of(values.getOrDefault("voter." + number, "")),
                    values.getOrDefault("voter-address." + number, ""),
                    Member.Kind.VOTER,
                    Long.parseLong(values.getOrDefault("voter-incarnation." + number, "0"))));
        }
        List<String> audit = new ArrayList<>();
        for (int number = 1; values.containsKey("recovery." + number); number++) {
            audit.add(values.getOrDefault("recovery." + number, ""));
        }
        long recoveries = Long.parseLong(values.getOrDefault("recoveries", "0"));
        Configuration configuration = new Configuration(members, List.of(), recoveries);
        return Optional.of(new QuorumRecovery(
                values.getOrDefault("recovered-cluster", ""), configuration, audit, ALL.equals(values.get(ELECTION))));
    }

    /**
     * Returns up to which index and term the lost members may have had entries. Commands and leaders must not use these
     * again, because other systems may have seen them as fencing tokens.
     */
    EntryId lost() {
        Matcher last = LAST.matcher(audit.isEmpty() ? "" : audit.get(audit.size() - 1));
        return last.find()
                ? new EntryId(Long.parseLong(last.group(1)) + LOST_ENTRIES, Long.parseLong(last.group(2)) + LOST_TERMS)
                : EntryId.ZERO;
    }

    /** Returns whether {@code other} is from before this recovery. */
    boolean replaces(Configuration other) {
        return other.recoveries() < configuration.recoveries();
    }

    /** Returns this recovery of a log that is continued at a later entry than it had. */
    QuorumRecovery endingAt(EntryId last) {
        List<String> lines = new ArrayList<>(audit);
        String line = lines.remove(lines.size() - 1);
        lines.add(LAST.matcher(line).replaceFirst("last-index=" + last.index() + " last-term=" + last.term()));
        return new QuorumRecovery(cluster, configuration, lines, needsAllVotes);
    }

    /** Returns the ids of the members before each recovery. */
    List<String> formerMembers() {
        return audit.stream()
                .flatMap(line -> Stream.of(line.replaceFirst(".*? members=", "").split(",", -1)))
                .filter(id -> !id.isEmpty())
                .toList();
    }
}
