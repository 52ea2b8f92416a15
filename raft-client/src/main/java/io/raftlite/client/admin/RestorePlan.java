package io.raftlite.client.admin;

import io.raftlite.client.admin.BackupSet.Item;
import io.raftlite.client.text.DisplayText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The backup of each group that a restore takes, and what stands in its way.
 *
 * @param choices by group; with a problem, only {@code --partial} restores them
 * @param notes what was left out, and what else the operator should know
 * @param badFiles the missing and damaged files that the restore would have used; an older backup may replace one
 * @param hasManifest whether a manifest has said which groups exist
 */
public record RestorePlan(
        SortedMap<String, Choice> choices,
        List<Problem> problems,
        List<String> notes,
        List<BackupSet.Unreadable> badFiles,
        boolean hasManifest) {
    /** The backup of one group. The kind and the nodes are empty if they are unknown. */
    public record Choice(Item item, String kind, List<String> nodes) {}

    enum Reason {
        /** There is no backup of the group. */
        MISSING,
        /** No good file has its data. */
        DAMAGED,
        /** Several logs, or several clusters, have data. */
        AMBIGUOUS,
        /** It has no data, but a deleted group with its name has. */
        RECREATED,
        /** No manifest knows the group, so it may have been deleted. */
        UNLISTED,
        /** Its backup is from a node that it has left. */
        MOVED,
        /** All backups are empty. */
        EMPTY,
        /** The cluster lacks the group, and the restore cannot create it. */
        NOT_CREATABLE
    }

    /**
     * A reason not to restore.
     *
     * @param group empty if it concerns all groups
     * @param candidates the backups among which the operator may choose
     * @param manifests the clusters among which the operator may choose
     */
    public record Problem(
            String group, Reason reason, String text, String hint, List<Item> candidates, List<Manifest> manifests) {
        Problem(String group, Reason reason, String text, String hint) {
            this(group, reason, text, hint, List.of(), List.of());
        }

        public void print(Consumer<String> out, Instant now) {
            String prefix = group.isEmpty() ? "" : group + ": ";
            out.accept(prefix + "error: " + text);
            candidates.forEach(item -> out.accept(prefix + "  " + item.describe(now)));
            for (Manifest manifest : manifests) {
                String age = manifest.origin()
                        .time()
                        .map(time -> ", " + BackupSet.age(time, now))
                        .orElse("");
                out.accept("  " + manifest.file() + " ("
                        + DisplayText.count(manifest.groups().size(), "group") + age + ")");
            }
            out.accept(prefix + "hint: " + hint);
        }
    }

    /** Returns this plan with one more problem, and without a choice for its group. */
    RestorePlan with(Problem problem) {
        SortedMap<String, Choice> fewer = new TreeMap<>(choices);
        fewer.remove(problem.group);
        List<Problem> more = new ArrayList<>(problems);
        more.add(problem);
        return new RestorePlan(fewer, more, notes, badFiles, hasManifest);
    }

    /** Returns the groups that have a problem. */
    public List<String> failedGroups() {
        return problems.stream()
                .map(Problem::group)
                .filter(group -> !group.isEmpty())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns a sentence about the problems. */
    public String verdict() {
        List<String> failed = failedGroups();
        long count = Stream.concat(choices.keySet().stream(), failed.stream())
                .distinct()
                .count();
        return failed.isEmpty()
                ? "these backups cannot be restored as they are"
                : failed.size() + " of " + DisplayText.count(count, "group") + " cannot be restored: "
                        + DisplayText.abbreviate(failed);
    }
}
