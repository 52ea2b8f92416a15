package io.raftlite.protocol;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * What a node says about itself, or about its member of one group. The schema {@code Status} of {@code openapi.json} explains
 * each field. A field that a release does not send is empty, 0 or false.
 *
 * @param startId changes whenever the process, or one of its groups, starts
 * @param memberIncarnation the random number of this member's data
 * @param disk empty if the node keeps its data in memory
 * @param transfers the backups and restores on which the node works; empty for a release that does not count them
 * @param queryMillis for how long the latest slow query of the state machine has run; empty if none runs
 * @param store empty unless the state machine is the key-value store
 * @param restoreLimitBytes the maximum size of a backup, at a node that would keep it in its heap
 * @param commandLevel the latest version that the state machine declares, or 1; only nodes of release 2.0 read it
 * @param versions empty if the state machine declares none
 * @param givesUp the ids of the lost nodes in the plan whose restart the node awaits
 * @param bootstrap {@code majority} or {@code all}; empty for a node that joins, and in a run-time group
 * @param forwards whether the node {@linkplain Forwarding forwards} requests to other members
 * @param conditions what is wrong with this member
 */
public record StatusResponse(
        String id,
        String name,
        String version,
        String startId,
        String url,
        @Omitted String zone,
        String clusterId,
        long logId,
        @Omitted OptionalLong memberIncarnation,
        long recoveries,
        Optional<Instant> time,
        long electionTimeoutMillis,
        @Omitted boolean leaseReads,
        String role,
        long term,
        Optional<LeaderInfo> leader,
        long commitIndex,
        long appliedIndex,
        long lastLogIndex,
        long durableIndex,
        long firstLogIndex,
        long configurationIndex,
        Snapshot snapshot,
        boolean diskFull,
        Optional<Disk> disk,
        OptionalLong transfers,
        @Omitted OptionalLong queryMillis,
        Optional<String> slow,
        Optional<String> failingTask,
        @Omitted boolean makesBackups,
        Optional<String> failingBackup,
        Optional<Store> store,
        @Omitted OptionalLong restoreLimitBytes,
        boolean database,
        OptionalLong commandLevel,
        @Omitted Optional<VersionInfo> versions,
        @Omitted Optional<Restoring> restoring,
        Security security,
        Optional<String> halted,
        boolean awaitsSpace,
        boolean parked,
        boolean drained,
        boolean awaitsRestart,
        @Omitted Optional<List<String>> givesUp,
        boolean foundsAlone,
        @Omitted String bootstrap,
        boolean forwards,
        @Omitted boolean standby,
        Optional<String> unready,
        List<Condition> conditions,
        boolean joint,
        Optional<String> transferringTo,
        List<MemberInfo> members) {
    /** Stands for the status of a node that has sent none. */
    public static final StatusResponse NONE = RecordJson.empty(StatusResponse.class);

    /** Returns whether a slow query runs that has begun within this time. Only that can be one that was sent this long ago. */
    public boolean runsQueryWithin(long nanos) {
        return queryMillis.orElse(Long.MAX_VALUE) <= TimeUnit.NANOSECONDS.toMillis(nanos);
    }

    /**
     * Something that is wrong with a member.
     *
     * @param code that of a {@link ConditionCode}, or of a kind that a later release has added
     * @param unready whether clients should use other members because of it
     */
    public record Condition(String code, String detail, boolean unready) {

        public static Condition of(ConditionCode kind, String detail, boolean unready) {
            return new Condition(kind.code(), detail, unready);
        }

        public Optional<ConditionCode> kind() {
            return ConditionCode.of(code);
        }

        public boolean is(ConditionCode kind) {
            return code.equals(kind.code());
        }

        /** Returns whether the member's data must be moved aside, and come from the others. */
        public boolean isDamage() {
            return is(ConditionCode.DATA_DAMAGED) || is(ConditionCode.LOG_DAMAGED) || is(ConditionCode.OUTDATED);
        }

        public boolean isStall() {
            return kind().filter(ConditionCode::isStall).isPresent();
        }
    }

    /**
     * The latest snapshot, and those in progress.
     *
     * @param savingBytes the bytes written so far of the snapshot that the node is saving
     */
    public record Snapshot(
            long index,
            long term,
            long bytes,
            Optional<Instant> writtenAt,
            OptionalLong savingBytes,
            Optional<Receiving> receiving) {}

    /**
     * The progress of a snapshot from another node.
     *
     * @param totalBytes 0 until it is known
     */
    public record Receiving(String from, long index, long term, long bytes, long totalBytes) {}

    /**
     * The data directory and its disk.
     *
     * @param budget empty if the free space is unknown
     */
    public record Disk(
            String directory,
            long fastestFlushMillis,
            long logBytes,
            long snapshotBytes,
            long trashBytes,
            long freeBytes,
            Optional<Budget> budget) {}

    /** How the free space is divided: what is kept for the log, what work has reserved, and what is left for new work. */
    public record Budget(long headroomBytes, long reservedBytes, long availableBytes, List<Shortage> shortages)
            implements Inline {}

    /** Work that lacks space on the disk; {@code work} is a code, such as {@code copy} or {@code download}. */
    public record Shortage(String work, long missingBytes) {}

    /** The memory of the key-value store. */
    public record Store(
            boolean memoryFull,
            boolean memoryScarce,
            boolean heapTooSmall,
            long storeBytes,
            OptionalLong storeLimitBytes)
            implements Inline {}

    /** The progress of the backup that the log brings to this member. */
    public record Restoring(long bytes, long totalBytes) {}

    /**
     * Who can use the node.
     *
     * @param open whether other machines can reach it without both TLS and tokens to protect it
     * @param certificateDue from when a renewal is overdue
     * @param tlsClients {@code required} if clients need a certificate, else {@code optional}
     * @param tlsMembers the names of which a member's certificate needs one
     * @param hosts the further host names that clients may use
     */
    public record Security(
            boolean tls,
            boolean tokens,
            boolean open,
            Optional<Instant> certificateExpires,
            @Omitted Optional<Instant> certificateDue,
            String tlsClients,
            List<String> tlsMembers,
            List<String> hosts) {}

    /** Returns whether its configuration is committed, and not joint. */
    public boolean hasSettledMembers() {
        return !joint && configurationIndex <= commitIndex;
    }

    /** Returns whether this is the status of a node, and not a response of some other server, or {@link #NONE}. */
    public boolean isFromNode() {
        return !role.isEmpty();
    }
}
