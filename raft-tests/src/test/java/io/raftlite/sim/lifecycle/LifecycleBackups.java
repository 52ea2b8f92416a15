package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.node.route.Problem;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.BackupFormat;
import io.raftlite.protocol.BackupHeader;
import io.raftlite.sim.KitInternals;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimHttp;
import io.raftlite.sim.lifecycle.NumberList.Summary;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The operator of a {@link LifecycleRun} who backs up groups and restores them, while the other operators and the faults go on. */
final class LifecycleBackups {
    enum Operation {
        BACKUP,
        RESTORE,
        /** Sends a backup with a newer schema, which every member must survive. */
        RESTORE_UNREADABLE,
        /** Deletes a group, creates it again, and restores it. */
        RESTORE_INTO_NEW_GROUP,
        /** Deletes a group, and creates it from a backup, once or twice. */
        CREATE_FROM_BACKUP,
        /** Saves all groups to a directory, deletes one or wipes all disks, and restores the directory. */
        RESTORE_DIRECTORY,
        /** Wipes all disks, founds the cluster again, and restores the latest backup of each name. */
        RESTORE_INTO_NEW_CLUSTER,
        /** Wipes all disks of plain nodes, and starts the founders with {@code --restore}. */
        START_FROM_BACKUP
    }

    private static final long TIMEOUT_NANOS = 20 * SECOND;
    private static final int ATTEMPTS = 4;

    /** A run is shorter than the life of an idempotency key, and a real log is much older. */
    private static final Duration AGE = Duration.ofDays(400);

    private static final int MAGIC_AND_FORMAT_BYTES = 12;

    @SuppressWarnings("ArrayRecordComponent") // Files are never compared.
    private record BackupFile(String name, byte[] bytes, GroupHistory source) {
        BackupHeader header() {
            try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
                in.skipNBytes(MAGIC_AND_FORMAT_BYTES);
                return new BackupHeader(in.readUTF(), in.readUTF());
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }

        /** Returns the file as a log would have written it that had been idle for so long before its first entry. */
        byte[] ofOlderLog(Duration idle) {
            BackupHeader own = header();
            String logTime = " logTime=" + (own.logTimeMillis() + idle.toMillis());
            String origin = own.origin().replaceFirst("( logTime=\\d+)?(?= index=)", logTime);
            ByteArrayOutputStream older = new ByteArrayOutputStream();
            try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
                in.skipNBytes(MAGIC_AND_FORMAT_BYTES);
                in.skipNBytes(in.readUnsignedShort());
                in.skipNBytes(in.readUnsignedShort());
                BackupFormat.write(new BackupHeader(own.clusterName(), origin), out -> copyChunks(in, out), older);
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
            return older.toByteArray();
        }

        private static void copyChunks(DataInputStream in, OutputStream out) throws IOException {
            for (int length = in.readInt(); length > 0; length = in.readInt()) {
                out.write(in.readNBytes(length));
            }
        }
    }

    private final LifecycleRun run;
    private final LifecycleWorkload workload;
    private final Lots random;
    private final List<BackupFile> files = new ArrayList<>();
    private final Set<ByteBuffer> unreadable = new HashSet<>();

    /** For each name, the backup from which all its groups are created. */
    private final Map<String, BackupFile> firstStates = new TreeMap<>();

    /** Where the operator has saved all groups; null before that. */
    private Path directory;

    private boolean hasLostAllDisks;

    LifecycleBackups(LifecycleRun run, LifecycleWorkload workload, Lots random) {
        this.run = run;
        this.workload = workload;
        this.random = random;
    }

    /** Starts the operator, who works until the faults end. */
    void start() {
        DisasterSettings settings = run.settings().disasters();
        if (settings.operations().isEmpty()) {
            return;
        }
        run.eventQueue().in(random.between(0, settings.operationPauseNanos()), () -> {
            boolean needsBackup = files.isEmpty() || random.happens(0.3);
            Operation operation = needsBackup ? Operation.BACKUP : random.oneOf(settings.operations());
            if (operation.compareTo(Operation.RESTORE_INTO_NEW_CLUSTER) >= 0 && hasLostAllDisks) {
                operation = Operation.RESTORE;
            }
            if (run.hasFaults() && !run.needsAllDisks() && execute(operation)) {
                run.count("operation " + operation);
            }
            if (run.hasFaults()) {
                start();
            }
        });
    }

    private boolean execute(Operation operation) {
        if (operation == Operation.BACKUP) {
            return backUp();
        }
        BackupFile file = random.happens(0.6) ? files.get(files.size() - 1) : random.oneOf(files);
        return switch (operation) {
            case RESTORE_UNREADABLE -> restoreUnreadable(file);
            case RESTORE_INTO_NEW_GROUP ->
                !run.settings().isPlain() && run.operator().client().delete(file.name) && create(file) && restore(file);
            case CREATE_FROM_BACKUP ->
                !run.settings().isPlain() && createFrom(file) && (random.happens(0.5) || createFrom(file));
            case RESTORE_DIRECTORY -> !run.settings().isPlain() && restoreDirectory();
            case RESTORE_INTO_NEW_CLUSTER -> restoreIntoNewCluster();
            case START_FROM_BACKUP -> run.settings().isPlain() && startFrom(file);
            default -> restore(file);
        };
    }

    private boolean backUp() {
        List<GroupCopy> copies = workload.runningCopies();
        if (copies.isEmpty()) {
            return false;
        }
        return backUp(random.oneOf(copies)).isOk();
    }

    SimHttp.Reply backUp(GroupCopy chosen) {
        return send(chosen, "GET", ApiRoute.BACKUP.path(), new byte[0]);
    }

    /** Records that a copy begins a backup, and returns what takes the response. The operator has the file if it still waits. */
    Consumer<SimHttp.Reply> backsUp(GroupCopy copy, BooleanSupplier isAwaited) {
        Consumer<Summary> check = run.checker().data().reads(copy);
        return reply -> {
            if (!reply.isOk()) {
                return;
            }
            check.accept(NumberList.summaryIn(reply.body()));
            if (isAwaited.getAsBoolean()) {
                run.note(() -> "backup " + copy.group + " has " + NumberList.summaryIn(reply.body()));
                files.add(new BackupFile(copy.group.name, reply.body(), copy.group));
                // These are the writes that a restore will undo.
                for (long left = random.between(0, 3); left > 0 && copy.runs(); left--) {
                    workload.use(copy);
                }
            }
        };
    }

    private boolean restoreDirectory() {
        BooleanSupplier isInterrupted = () -> !run.hasFaults() || run.recovery().hasBegun();
        if (directory == null) {
            Path next = Path.of("/backups/" + files.size());
            int first = files.size();
            if (!run.operatorMachine()
                    .execute(
                            "backup",
                            isInterrupted,
                            admin -> admin.backupGroups(next, StandardCopyOption.REPLACE_EXISTING))) {
                return false;
            }
            List<BackupFile> saved = List.copyOf(files.subList(first, files.size()));
            if (saved.isEmpty() || saved.stream().anyMatch(file -> firstStates.containsKey(file.name))) {
                return false;
            }
            saved.forEach(file -> firstStates.put(file.name, file));
            directory = next;
        }
        if (isInterrupted.getAsBoolean()) {
            return false;
        }
        if (!hasLostAllDisks && random.happens(0.5)) {
            hasLostAllDisks = true;
            run.foundAgain(Optional.empty());
            run.threads()
                    .sleep(random.between(0, 6)
                            * run.settings().electionTimeout().toNanos());
        } else {
            run.operator().client().delete(random.oneOf(List.copyOf(firstStates.keySet())));
        }
        return run.operatorMachine()
                .execute("restore", isInterrupted, admin -> admin.forced().restoreGroups(List.of(directory)));
    }

    private boolean create(BackupFile file) {
        return run.settings().isPlain()
                || run.operator().create(file.name)
                || copyOf(file.name).isPresent();
    }

    /** Returns the state with which a group of this name begins, if it is created from a backup. */
    Summary firstStateOf(String name) {
        return NumberList.summaryIn(firstStates.get(name).bytes);
    }

    private boolean createFrom(BackupFile chosen) {
        if (!firstStates.containsKey(chosen.name)) {
            firstStates.put(chosen.name, random.happens(0.7) ? afterWriteWithKey(chosen) : chosen);
        }
        BackupFile file = firstStates.get(chosen.name);
        boolean isDone = run.hasFaults()
                && run.operator().client().delete(file.name)
                && run.operator().client().create(file.name, file.ofOlderLog(AGE));
        // The checker knows a log from its id on.
        run.threads()
                .await(
                        () -> !isDone
                                || leaderOf(file.name)
                                        .filter(copy -> copy.logId != 0)
                                        .isPresent(),
                        TIMEOUT_NANOS);
        Optional<GroupCopy> created = leaderOf(file.name)
                .filter(copy ->
                        isDone && copy.group != file.source && copy.group.initial.equals(firstStateOf(file.name)));
        // The log of the backup may have got a write by a restore, and so without its key.
        if (file.source.logs.size() == 1 && !file.source.isRecovered()) {
            created.filter(copy -> !copy.group.mayRewind && copy.group.logs.size() == 1)
                    .ifPresent(copy ->
                            workload.repeatInherited(file.source, firstStateOf(file.name), file.header(), copy));
        }
        created.ifPresent(workload::use);
        run.threads().sleep(SECOND);
        return isDone;
    }

    /** Returns a new backup of the same name, or else the given one. By chance alone, few backups have a key to inherit. */
    private BackupFile afterWriteWithKey(BackupFile earlier) {
        Optional<GroupCopy> leader = leaderOf(earlier.name);
        if (leader.isEmpty() || !run.hasFaults()) {
            return earlier;
        }
        workload.writeWithKey(leader.get());
        run.threads().sleep(SECOND / 10);
        return leader.get().runs() && backUp(leader.get()).isOk() ? files.get(files.size() - 1) : earlier;
    }

    private Optional<GroupCopy> leaderOf(String name) {
        return workload.runningCopies().stream()
                .filter(copy -> copy.group.name.equals(name) && copy.status.isLeader() && !copy.group.isDeleted)
                .findFirst();
    }

    private boolean restoreIntoNewCluster() {
        hasLostAllDisks = true;
        run.foundAgain(Optional.empty());
        run.threads()
                .sleep(random.between(0, 3) * run.settings().electionTimeout().toNanos());
        List<String> names = new ArrayList<>();
        boolean isComplete = true;
        for (int i = files.size() - 1; i >= 0; i--) {
            BackupFile file = files.get(i);
            if (!names.contains(file.name)) {
                names.add(file.name);
                boolean exists = create(file);
                if (!exists) {
                    exists = create(file);
                }
                isComplete &= exists && restore(file);
            }
        }
        return isComplete;
    }

    private boolean startFrom(BackupFile file) {
        hasLostAllDisks = true;
        run.foundAgain(Optional.of(file.bytes));
        return true;
    }

    private Optional<GroupCopy> copyOf(String name) {
        List<GroupCopy> copies = workload.runningCopies().stream()
                .filter(copy -> copy.group.name.equals(name))
                .toList();
        return copies.isEmpty() ? Optional.empty() : Optional.of(random.oneOf(copies));
    }

    /** Sends a backup to one node after the other, until it is restored. An impatient operator does so after a timeout too. */
    private boolean restore(BackupFile file) {
        for (int attempt = 0; attempt < ATTEMPTS && run.hasFaults(); attempt++) {
            Optional<GroupCopy> target = copyOf(file.name);
            if (target.isPresent() && upload(target.get(), file.bytes).isOk()) {
                useRestored(file.name);
                return true;
            }
            run.threads().sleep(random.between(0, 2 * SECOND));
        }
        return false;
    }

    /** Records that a copy begins to restore a backup, and returns what takes the response. */
    Consumer<SimHttp.Reply> restores(GroupCopy copy, byte[] backup) {
        copy.group.gotBackup = true;
        if (unreadable.contains(ByteBuffer.wrap(backup))) {
            return reply -> KitInternals.require(!reply.isOk(), "an unreadable backup is restored: " + copy);
        }
        Summary state = NumberList.summaryIn(backup);
        run.note(() -> copy + " restores " + state);
        copy.group.copies.stream()
                .filter(other -> other.latestLogId() == copy.latestLogId())
                .forEach(other -> other.gotBackup = true);
        boolean isShorter = copy.status.lastIndex() < state.index();
        LongConsumer outcome = run.checker().data().restores(copy, state);
        return reply -> {
            if (reply.isOk()) {
                long index = reply.json().get("index").getAsLong();
                run.count(LifecycleSituation.DATABASE_RESTORED, run.settings().hasDatabases());
                run.count(LifecycleSituation.RESTORE_INTO_A_SHORTER_LOG, isShorter);
                outcome.accept(index);
            } else if (isRefusal(reply)) {
                outcome.accept(0);
            } else {
                run.count(LifecycleSituation.RESTORE_WITH_UNKNOWN_OUTCOME, true);
            }
        };
    }

    private static boolean isRefusal(SimHttp.Reply reply) {
        return !reply.code().isEmpty() && !"unknown".equals(reply.headers().get(Problem.OUTCOME_HEADER));
    }

    private void useRestored(String name) {
        for (long left = random.between(0, 4); left > 0; left--) {
            copyOf(name)
                    .ifPresent(random.oneOf(
                            List.<Consumer<GroupCopy>>of(workload::repeat, workload::use, workload::read)));
        }
    }

    /** Returns whether the backup was refused as a bad one. */
    private boolean restoreUnreadable(BackupFile file) {
        Optional<GroupCopy> target = copyOf(file.name);
        if (target.isEmpty()) {
            return false;
        }
        byte[] backup = NumberList.withNewerSchema(file.bytes);
        unreadable.add(ByteBuffer.wrap(backup));
        SimHttp.Reply reply = upload(target.get(), backup);
        useRestored(file.name);
        return reply.code().equals("bad-backup");
    }

    private SimHttp.Reply upload(GroupCopy target, byte[] backup) {
        return send(target, "POST", ApiRoute.RESTORE.path() + "?force=true", backup);
    }

    private SimHttp.Reply send(GroupCopy target, String method, String route, byte[] body) {
        String path = LifecycleClient.prefix(target.group) + route;
        return run.operatorMachine()
                .send(target.id(), new SimHttp.Message(method, path, LifecycleClient.BYTES, body), TIMEOUT_NANOS);
    }
}
