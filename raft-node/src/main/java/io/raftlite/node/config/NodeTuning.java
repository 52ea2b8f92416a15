package io.raftlite.node.config;

import io.raftlite.Bootstrap;
import io.raftlite.EntryId;
import io.raftlite.RaftConfig;
import io.raftlite.http.Wire;
import io.raftlite.node.TlsConfig;
import io.raftlite.node.backup.BackupSchedule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The settings that do not concern the node's identity. The methods of {@code NodeConfig.Builder} describe them.
 *
 * @param isOpenByMistake whether the node would serve anybody beyond loopback, without having been told to
 * @param createsData whether the node may create its data directory
 */
public record NodeTuning(
        long snapshotBytes,
        boolean allowsLongLog,
        long snapshotBytesPerSecond,
        boolean leaseReads,
        int priority,
        Wire wire,
        List<String> hosts,
        Optional<Path> tokens,
        boolean isMounted,
        Optional<Executor> callbackExecutor,
        Optional<TlsConfig> tls,
        Duration retryTimeout,
        Duration drain,
        Optional<Duration> checkData,
        boolean acceptsChangedProgram,
        Optional<BackupSchedule.Settings> backups,
        Bootstrap bootstrap,
        long firstIndex,
        Optional<Path> restore,
        boolean hidesCommands,
        boolean isStandby,
        String zone,
        boolean isOpenByMistake,
        boolean createsData) {
    private static final Duration MAX_RETRY_TIMEOUT = Duration.ofDays(1);

    private static final Duration MAX_DRAIN = Duration.ofMinutes(10);

    /** Leaves more indexes than any cluster will use. */
    private static final long MAX_FIRST_INDEX = EntryId.MAX / 2;

    public NodeTuning {
        hosts = List.copyOf(hosts);
        require(snapshotBytes > 0, "snapshotBytes " + snapshotBytes + " must be more than 0");
        require(snapshotBytesPerSecond > 0, "snapshotRate " + snapshotBytesPerSecond + " must be more than 0");
        require(
                priority >= 0 && priority <= RaftConfig.MAX_PRIORITY,
                "priority " + priority + " is not in 0.." + RaftConfig.MAX_PRIORITY);
        require(
                !retryTimeout.isNegative() && retryTimeout.compareTo(MAX_RETRY_TIMEOUT) <= 0,
                "retryTimeout " + retryTimeout + " must be 0 or more, and at most " + MAX_RETRY_TIMEOUT);
        require(
                !drain.isNegative() && drain.compareTo(MAX_DRAIN) <= 0,
                "drain " + format(drain) + " must be 0 or more, and at most " + format(MAX_DRAIN));
        require(
                backups.stream().allMatch(schedule -> schedule.every().toMinutes() >= 1 && schedule.keep() >= 1),
                "backups need an interval of a minute or more, and must keep at least 1");
        require(
                zone.matches("[A-Za-z0-9._-]{0,63}"),
                "zone '" + zone + "' must have at most 63 letters, digits, dots, - and _, like eu-1a");
        checkData.ifPresent(
                interval -> require(!interval.isNegative(), "checkData " + interval + " must be 0 or more"));
        require(
                firstIndex > 0 && firstIndex <= MAX_FIRST_INDEX,
                "firstIndex " + firstIndex + " is not in 1.." + MAX_FIRST_INDEX);
    }

    /** Returns whether the node accepts only TLS. */
    public boolean isEncrypted() {
        return isTlsOnly(tls);
    }

    /** Returns whether a node with these settings accepts only TLS. */
    public static boolean isTlsOnly(Optional<TlsConfig> files) {
        return files.filter(tls -> !tls.isTransition()).isPresent();
    }

    public static void require(boolean isRight, String sentence) {
        if (!isRight) {
            throw new IllegalArgumentException(sentence);
        }
    }

    /** Writes a duration in the form that the settings accept. */
    public static String format(Duration time) {
        return time.toMillis() + "ms";
    }
}
