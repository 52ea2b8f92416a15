package io.raftlite.protocol;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Says which log a backup or a manifest is of, and how far that had come. Nodes write it as a cluster id, and fields like
 * {@code index=57} after spaces. A field that an earlier release did not write is empty, or 0.
 *
 * @param cluster a recovery changes it; a plain node or a fixed group that is founded again has the same
 * @param logId since release 1.2; a recovery changes it
 * @param index the last index in the content; since release 1.1
 * @param time by the clock of the node; since release 1.2
 * @param group the id of a run-time group; since release 1.3, like all that follow
 * @param logTimeMillis the log time at {@code index}
 * @param catalogLogId the log of the node's catalog
 * @param catalogIndex how far the node had applied the catalog
 * @param incarnations of the members' disks, which no other log has, and which a recovery keeps
 * @param isEmpty whether the log has had no command
 * @param version the version of the state; 0 stands for the version of existing data
 */
public record BackupOrigin(
        String cluster,
        long logId,
        Optional<Long> index,
        Optional<Instant> time,
        String group,
        long logTimeMillis,
        long catalogLogId,
        long catalogIndex,
        long recoveries,
        List<String> incarnations,
        boolean isEmpty,
        int version) {
    public static BackupOrigin parse(String text) {
        List<String> words = Arrays.asList(text.split(" ", -1));
        String[] catalog = field(words, "catalog").split("@", -1);
        return new BackupOrigin(
                words.get(0),
                number(field(words, "log")).orElse(0L),
                number(field(words, "index")),
                time(field(words, "time")),
                field(words, "group"),
                number(field(words, "logTime")).orElse(0L),
                number(catalog[0]).orElse(0L),
                number(catalog[catalog.length - 1]).orElse(0L),
                number(field(words, "recoveries")).orElse(0L),
                Stream.of(field(words, "incarnations").split(",", -1))
                        .filter(incarnation -> !incarnation.isEmpty())
                        .toList(),
                field(words, "empty").equals("true"),
                number(field(words, "version"))
                        .filter(version -> version > 0 && version <= Integer.MAX_VALUE)
                        .orElse(0L)
                        .intValue());
    }

    private static String field(List<String> words, String name) {
        return words.stream()
                .filter(word -> word.startsWith(name + "="))
                .map(word -> word.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }

    private static Optional<Long> number(String text) {
        try {
            return Optional.of(Long.parseLong(text));
        } catch (NumberFormatException absent) {
            return Optional.empty();
        }
    }

    private static Optional<Instant> time(String text) {
        try {
            return Optional.of(Instant.parse(text));
        } catch (DateTimeException absent) {
            return Optional.empty();
        }
    }
}
