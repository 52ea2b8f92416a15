package io.raftlite.client.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.admin.BackupSet.Item;
import io.raftlite.protocol.BackupOrigin;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The decision table of a restore. A backup is {@code GROUP/FILE ORIGIN}. A manifest is {@code NODE ORIGIN: GROUP, GROUP}, and
 * each group there is {@code NAME ID LOG NODES}, with {@code -} for no id. Later lines have later dates. The last line has
 * the chosen files and the problems.
 */
class RestorePlannerTest {
    private static final String TABLE = """
            the highest index of a log wins, whatever its date
            x/a c log=1 index=9
            x/b c log=1 index=5
            x/a

            two logs with data are ambiguous
            x/a c log=1 index=9
            x/b c log=3 index=50
            x:AMBIGUOUS

            the operator names a file
            x/a c log=1 index=9 named
            x/b c log=3 index=50
            x/a

            the operator names two files
            x/a c log=1 index=9 named
            x/b c log=1 index=50 named
            x:AMBIGUOUS

            the empty backup of another log is ignored
            x/a g1 log=1 index=9
            x/b g2 log=3 index=50 empty=true
            x/a

            a store that was emptied stays empty
            x/a c log=1 index=9
            x/b c log=1 index=50 empty=true
            y/a d log=5 index=2
            x/b y/a

            nothing but empty backups is no success
            x/b g2 log=3 index=2 empty=true
            x/b :EMPTY

            no backup is no success
            :MISSING

            a damaged file gives way to the one before it
            x/a c log=1 index=5
            x/b c log=1 index=9 damaged
            x/a

            a damaged file does not give way to an empty one
            x/a c log=1 index=2 empty=true
            x/b c log=1 index=9 damaged
            x:DAMAGED

            a damaged file does not give way to another log
            x/a c log=1 index=5
            x/b c log=3 index=9 damaged
            x:AMBIGUOUS

            an unreadable file may have the data that an empty one lacks
            x/a unreadable
            x/b c log=3 index=2 empty=true
            x:DAMAGED

            a recovered log continues the one whose disk it has
            x/b d log=2 index=7 recoveries=1 incarnations=2,4
            x/a c log=1 index=9 incarnations=1,2,3
            x/b

            a history spans two recoveries
            x/a c log=1 index=9 incarnations=1,2,3
            x/b d log=2 index=20 recoveries=1 incarnations=2,4
            x/c e log=4 index=30 recoveries=2 incarnations=4
            x/c

            a recovered group continues the log with its id
            x/a g1 group=g1 log=1 index=9 incarnations=1
            x/b d group=g1 log=2 index=20 recoveries=1 incarnations=4
            x/b

            two recoveries of one log are ambiguous
            x/a c log=1 index=9 incarnations=1,2,3
            x/b d log=2 index=20 recoveries=1 incarnations=2
            x/c e log=4 index=30 recoveries=1 incarnations=3
            x:AMBIGUOUS

            a recovery of another cluster continues nothing
            x/a c log=1 index=9 incarnations=1,2,3
            x/b d log=2 index=20 recoveries=1 incarnations=7
            x:AMBIGUOUS

            a log that got another id without a recovery is one log
            x/a c log=2 index=9 incarnations=1,2
            x/b c log=4 index=20 incarnations=1,2,3
            x/b

            backups of release 1.1 are one log while their indexes rise
            x/a c index=5
            x/b c index=9
            x/b

            backups of release 1.1 whose indexes begin again are ambiguous
            x/a c index=9
            x/b c index=5
            x:AMBIGUOUS

            an empty backup of release 1.1 is ignored
            x/a c index=9
            x/b c index=90 empty=true
            x/a

            one backup of release 1.0 is taken
            x/a c
            x/a

            two backups of release 1.0 are ambiguous
            x/a c
            x/b c
            x:AMBIGUOUS

            a group of the manifest is missing
            A k log=11 index=5: x g1 1 A, y g2 0 B
            x/a g1 log=1 index=9
            x/a y:MISSING

            a fixed group is known by the log that its node records
            A k log=11 index=6: x - 0 B
            B k log=11 index=5: x - 1 B
            x/a c log=1 index=9
            x/a

            a deleted group stays deleted
            B k log=11 index=8: x g1 1 A
            A k log=11 index=5: x g1 1 A, y g2 3 A
            x/a g1 log=1 index=9
            y/a g2 log=3 index=9
            x/a

            a deleted group is known by its backup when no manifest lists it any more
            A k log=11 index=8: x g1 1 A
            x/a g1 log=1 index=9
            y/a g2 catalog=11@5 log=3 index=9
            x/a

            a deleted group comes back if its file is named
            A k log=11 index=8: x g1 1 A
            x/a g1 log=1 index=9
            y/a g2 catalog=11@5 log=3 index=9 named
            x/a y/a

            the last group stays deleted
            A k log=11 index=8:
            y/a g2 catalog=11@5 log=3 index=9
            :MISSING

            a group that is younger than the manifest does not count as deleted
            A k log=11 index=8: x g1 1 A
            x/a g1 log=1 index=9
            y/a g2 catalog=11@9 log=3 index=9
            x/a y:UNLISTED

            a group that was created again is restored as the new one
            A k log=11 index=8: x g2 3 A
            x/b g2 catalog=11@8 log=3 index=4
            x/a g1 catalog=11@5 log=1 index=90
            x/b

            a group that was created again and is empty needs a decision
            A k log=11 index=8: x g2 3 A
            x/a g1 catalog=11@5 log=1 index=90
            x/b g2 catalog=11@8 log=3 index=2 empty=true
            x:RECREATED

            the new cluster after a disaster does not outvote the lost one
            A k log=11 index=5: x g1 1 A, f - 5 A
            x/a g1 log=1 index=9
            f/a c log=5 index=9
            A k log=13 index=50: f - 7 A
            f/b c catalog=13@50 log=7 index=20 empty=true
            f/a x/a

            nor does it outvote a lost cluster without a manifest
            x/a g1 log=1 index=9
            A k log=13 index=2:
            x/a

            not even when it has data
            x/a g1 log=1 index=9
            y/a g2 log=5 index=9
            A k log=13 index=4: x g3 3 A
            x/b g3 catalog=13@4 log=3 index=20
            x:AMBIGUOUS y:UNLISTED

            two clusters with data are ambiguous
            A k log=11 index=5: x g1 1 A
            x/a g1 log=1 index=9
            A k log=13 index=4: x g3 3 A
            x/b g3 log=3 index=20
            :AMBIGUOUS

            a cluster whose groups are on other nodes may have data
            A k log=11 index=5: x g1 1 A
            x/a g1 log=1 index=9
            A k log=13 index=4: x g3 0 B
            :AMBIGUOUS

            the operator names a manifest
            A k log=11 index=5 named: x g1 1 A
            x/a g1 log=1 index=9
            A k log=13 index=4: x g3 3 A
            x/b g3 log=3 index=20
            x/a

            the manifest of a recovered catalog continues that of a lost node
            B l log=12 index=4 recoveries=1 incarnations=2: x g1 2 B
            A k log=11 index=5 incarnations=1,2: x g1 1 A, y g2 3 A
            x/a g1 log=1 index=9
            y/a g2 log=3 index=9
            x/b d group=g1 log=2 index=20 recoveries=1
            x/b

            the backup of a group that has moved away is outdated
            A k log=11 index=8: x g1 0 B
            x/a g1 log=1 index=9
            x/a x:MOVED
            """;

    private final List<Manifest> manifests = new ArrayList<>();
    private final List<Item> items = new ArrayList<>();
    private final List<BackupSet.Unreadable> unreadable = new ArrayList<>();
    private final Set<Path> named = new HashSet<>();
    private final Set<Path> damaged = new HashSet<>();

    static Stream<String> rows() {
        return Stream.of(TABLE.split("\n\n", -1));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void a_restore_chooses_by_log_and_index(String row) {
        List<String> lines = row.lines().toList();
        lines.subList(1, lines.size() - 1).forEach(this::add);

        RestorePlan plan = RestorePlanner.plan(
                new BackupSet(manifests, items, unreadable, named, Set.of()),
                file -> damaged.contains(file) ? Optional.of("it is damaged") : Optional.empty());

        String decision = Stream.concat(
                        plan.choices().values().stream()
                                .map(choice -> choice.item().group() + "/"
                                        + choice.item().file().getFileName()),
                        plan.problems().stream().map(problem -> problem.group() + ":" + problem.reason()))
                .collect(Collectors.joining(" "));
        assertThat(decision).as(lines.get(0)).isEqualTo(lines.get(lines.size() - 1));
    }

    private void add(String line) {
        String[] words = line.split(" ", 2);
        boolean isManifest = line.contains(":");
        Path file = Path.of(isManifest ? "groups-" + words[0] + "-" + manifests.size() + ".json" : words[0]);
        String group = String.valueOf(file.getParent());
        if (line.contains(" named")) {
            named.add(file);
        }
        if (line.contains(" damaged")) {
            damaged.add(file);
        }
        if (isManifest) {
            String[] parts = words[1].split(":", -1);
            manifests.add(new Manifest(file, words[0], BackupOrigin.parse(parts[0]), groups(parts[1])));
        } else if (words[1].equals("unreadable")) {
            unreadable.add(new BackupSet.Unreadable(group, file, "it is incomplete"));
        } else {
            BackupFile header = new BackupFile("raft/" + group, BackupOrigin.parse(words[1]), Optional.empty());
            items.add(new Item(group, file, header, Instant.ofEpochSecond(items.size()), true));
        }
    }

    private static SortedMap<String, Manifest.Group> groups(String text) {
        SortedMap<String, Manifest.Group> groups = new TreeMap<>();
        for (String group : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            String[] words = group.strip().split(" ", -1);
            String id = words[1].replace("-", "");
            groups.put(
                    words[0],
                    new Manifest.Group(id, id, Long.parseLong(words[2]), "", List.of(words[3]), Optional.empty()));
        }
        return groups;
    }
}
