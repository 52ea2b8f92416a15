package io.raftlite.client.admin;

import io.raftlite.protocol.BackupOrigin;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The backups, or the manifests, of one log and of the logs that it continues. Nothing orders two histories.
 *
 * <pre>
 *   log 41, disks a b c  --recover--&gt;  log 86, disks b d      one history: disk b connects them
 *   log 17, disks e f g                                       another one: it was founded again
 * </pre>
 *
 * @param latest those of the last log, with the highest index first
 * @param all those of the earlier logs too
 */
record LogHistory<T>(List<T> latest, List<T> all) {
    /** What the origins of one log say together. */
    private record Log<T>(
            List<T> members, String cluster, String group, long recoveries, long index, Set<String> incarnations) {
        static <T> Log<T> of(List<T> members, Function<T, BackupOrigin> origin) {
            Comparator<T> byIndex =
                    Comparator.comparing(member -> origin.apply(member).index().orElse(0L));
            List<T> sorted = members.stream().sorted(byIndex.reversed()).toList();
            List<BackupOrigin> origins = sorted.stream().map(origin).toList();
            Set<String> incarnations = new HashSet<>();
            origins.forEach(one -> incarnations.addAll(one.incarnations()));
            return new Log<>(
                    sorted,
                    origins.get(0).cluster(),
                    origins.stream()
                            .map(BackupOrigin::group)
                            .max(Comparator.naturalOrder())
                            .orElseThrow(),
                    origins.stream().mapToLong(BackupOrigin::recoveries).max().orElseThrow(),
                    origins.get(0).index().orElse(0L),
                    incarnations);
        }

        boolean continues(Log<T> earlier) {
            boolean sharesDisk = earlier.incarnations.stream().anyMatch(incarnations::contains);
            if (recoveries != earlier.recoveries) {
                // Until its first recovery, the cluster id of a group is the id of the group.
                boolean isSameGroup =
                        !group.isEmpty() && (group.equals(earlier.group) || group.equals(earlier.cluster));
                return recoveries > earlier.recoveries && (sharesDisk || isSameGroup);
            }
            // Without a recovery, a log gets another id if a member of release 1.1 has changed its members.
            return sharesDisk && cluster.equals(earlier.cluster) && index > earlier.index;
        }
    }

    /** Returns a history for each log that no other one continues. Each element of {@code logs} has the files of one log. */
    static <T> List<LogHistory<T>> of(Collection<List<T>> logs, Function<T, BackupOrigin> origin) {
        List<Log<T>> all = logs.stream().map(members -> Log.of(members, origin)).toList();
        List<LogHistory<T>> histories = new ArrayList<>();
        for (Log<T> last : all) {
            if (all.stream().noneMatch(other -> other.continues(last))) {
                List<Log<T>> chain = new ArrayList<>(List.of(last));
                for (int i = 0; i < chain.size(); i++) {
                    Log<T> later = chain.get(i);
                    all.stream()
                            .filter(log -> later.continues(log) && !chain.contains(log))
                            .forEach(chain::add);
                }
                histories.add(new LogHistory<>(
                        last.members,
                        chain.stream().flatMap(log -> log.members.stream()).toList()));
            }
        }
        return histories;
    }

    /** Returns the one with the highest index in the last log. */
    T newest() {
        return latest.get(0);
    }
}
