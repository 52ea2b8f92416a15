package io.raftlite.client;

import io.raftlite.client.text.DisplayText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What {@link ClusterAdmin#repair} will do, or has done, for one member.
 *
 * @param member the member, as the caller has named it
 * @param groups why it needs the repair in each group; a cluster without groups has the empty name
 * @param blocked the groups in which it cannot be repaired now, as without a quorum of the others; the repair fails after the rest is done
 * @param sound the number of its other groups, which are left alone
 * @param tolerates how many more failures the weakest group of this member tolerates: before the repair in a plan, else after it
 */
public record Repair(
        String member, SortedMap<String, Cause> groups, SortedSet<String> blocked, int sound, int tolerates) {

    /** Why a member needs a repair in a group. */
    public enum Cause {
        /** The others refuse it, because its disk was wiped or is an old copy. */
        REFUSED("the others refuse it, because its data is lost or old"),
        /** Its copy is damaged or outdated, and must be moved aside. */
        DAMAGED(
                "its copy is damaged or outdated, and must be moved aside, with a restart unless the group was created at run time"),
        /** It has no copy, and gets one after the repair of the catalog. */
        MISSING("it has no copy"),
        /** An earlier repair was interrupted, or the member is still catching up. */
        UNFINISHED("it has not got its place back yet");

        private final String text;

        Cause(String text) {
            this.text = text;
        }
    }

    public Repair {
        Objects.requireNonNull(member, "member");
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
        blocked = Collections.unmodifiableSortedSet(new TreeSet<>(blocked));
    }

    /** Returns a sentence for each cause, with its groups. */
    public List<String> describe() {
        List<String> lines = new ArrayList<>();
        for (Cause cause : Cause.values()) {
            List<String> names = groups.keySet().stream()
                    .filter(group -> groups.get(group) == cause)
                    .toList();
            if (!names.isEmpty()) {
                lines.add(member + DisplayText.inGroups(names) + ": " + cause.text);
            }
        }
        if (!blocked.isEmpty()) {
            lines.add(member + DisplayText.inGroups(List.copyOf(blocked))
                    + ": it cannot be repaired yet, so the repair tries that again at its end");
        }
        return lines;
    }
}
