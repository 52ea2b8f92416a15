package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.NodeId;
import io.raftlite.node.NodeException;
import io.raftlite.node.catalog.CatalogCommand;
import io.raftlite.node.engine.EngineBootstrap;
import io.raftlite.node.storage.DamagedDataException;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.sim.Faults;
import io.raftlite.sim.KitInternals;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimJvm;
import io.raftlite.sim.jvm.SimNode;
import io.raftlite.sim.jvm.SimRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A machine of a {@link LifecycleRun}, with a service manager that restarts its {@link LifecycleProgram}. */
final class LifecycleHost extends SimNode {
    private static final long MICRO = 1_000;
    private static final Pattern CHECKED_FILES = Pattern.compile(
            "/data(/shared-log|/groups/\\w+)?/(identity|group|needs-shared-log-.*|wal-.*\\.log|snapshot-.*\\.snap)");

    /** Databases, the trash, and files that a start deletes or overwrites. */
    private static final Pattern UNCHECKED_FILES = Pattern.compile("/state|/\\.|\\.tmp$|/lock$");

    private final LifecycleRun run;

    /** The copies on its disk, by the name of their group. */
    private final Map<String, GroupCopy> copies = new TreeMap<>();

    private final Map<String, Long> lateUntilNanos = new TreeMap<>();

    /** The copies that it has given up on this disk. */
    private final List<GroupCopy> trash = new ArrayList<>();

    /** The commands of the catalog whose results have come in the current event. */
    private final List<CatalogCommand> acknowledged = new ArrayList<>();

    private LifecycleProgram program;

    /** The id in its flags, which differs from that of the machine if it runs the copy of another disk. */
    private NodeId member;

    /** The node in its {@code --join}; null for a founder. */
    private NodeId contact;

    /** A file in the {@code --restore} of this node alone. It gives another cluster id, so the checker does not follow the node. */
    private Optional<byte[]> ownBackup = Optional.empty();

    private boolean isInstalled;
    private boolean isHeld;
    private boolean hangsMachines;
    private boolean isLost;
    private boolean hasReturned;

    private boolean wasWipedAfterReturn;
    private boolean hasJoinedRestoredFounder;
    private boolean mayReturn = true;
    private boolean isDamaged;
    private String damageThatRefusesStart = "";
    private long startedNanos;
    private long downUntilNanos;
    private long slowDiskNanos;
    private String refusal = "";

    /** The identity files that the current process has found, as one text. */
    private String identitiesAtStart = "";

    LifecycleHost(NodeId id, LifecycleRun run, Lots random) {
        super(id, run, random);
        this.member = id;
        this.run = run;
    }

    /**
     * Enables the service, which starts after a time.
     *
     * @param join null to found the cluster
     */
    void install(NodeId join, long delayNanos) {
        if (isLost) {
            wipe(0);
        }
        contact = join;
        isInstalled = true;
        startIn(delayNanos);
    }

    /** Returns whether the service is enabled, so that the node runs or will run. */
    boolean isInstalled() {
        return isInstalled;
    }

    NodeId member() {
        return member;
    }

    NodeId contact() {
        return contact;
    }

    /** Returns why the last start has failed; empty if it has not. */
    String refusal() {
        return refusal;
    }

    /** Returns whether this node has had another disk with data. */
    private boolean hasReplacedDisk() {
        return run.checker().groups().stream()
                .flatMap(group -> group.copies.stream())
                .anyMatch(copy -> copy.host == this && copy.isDestroyed());
    }

    private void start() {
        if (jvm() != null || !(isInstalled || hasReturned) || isHeld || now() < downUntilNanos) {
            return;
        }
        NodeId join = contact;
        note(() -> join == null ? "starts" : "starts with --join " + join);
        SimJvm own = launch();
        LifecycleProgram started = new LifecycleProgram(run, this);
        program = started;
        startedNanos = now();
        identitiesAtStart = volume().tree(MemoryVolume.DATA).stream()
                .filter(file -> file.endsWith("identity"))
                .map(file -> new String(bytes(file), StandardCharsets.ISO_8859_1))
                .collect(Collectors.joining());
        volume().beforeAccess(this::accessing);
        volume().shortages(run.hasFaults() ? run.settings().shortages() : 0);
        run.count(
                LifecycleSituation.REMOVED_NODE_STARTED,
                !copies.isEmpty() && run.checker().isRemoved(id()));
        own.enterIn(threadNanos(), () -> {
            try {
                refusal = "";
                started.start();
            } catch (NodeException refused) {
                if (!own.hasEnded()) {
                    refused(refused);
                }
            }
        });
    }

    private void refused(NodeException failure) {
        note(() -> "cannot start: " + failure.getMessage());
        run.count(LifecycleSituation.START_REFUSED, true);
        refusal = failure.withFlags();
        damageThatRefusesStart = DamagedDataException.in(failure).isPresent() ? refusal : "";
        if (refusal.contains("has only the state with which the old one began") && hasOnlyInitialBackup()) {
            // The operator does what the refusal says.
            wipe(random.between(SECOND / 2, 3 * SECOND));
            return;
        }
        boolean isOfContact = contact == null
                ? hasReplacedDisk() && refusal.contains("has not joined yet; start it with --join")
                : refusal.startsWith("--join");
        KitInternals.require(
                isOfContact || volume().wasShort() || mayHalt(failure),
                "a node refuses to start on its intact disk: " + id() + ": " + refusal);
        if (isOfContact) {
            contact = run.operator().anyNodeBut(id());
        }
        end(false);
        startIn(random.between(SECOND / 2, isCondemned() ? 20 * SECOND : 3 * SECOND));
    }

    /** Returns whether this node has started from the backup of a cluster that the others recover or have recovered, and has no entry. */
    private boolean hasOnlyInitialBackup() {
        GroupCopy own = copy(run.checker().root().name);
        return run.initialBackup().isPresent()
                && own != null
                && (!own.isCurrent() || run.recovery().isRecovering())
                && own.status.lastIndex() < own.status.firstIndex();
    }

    /** Returns whether the node has refused to start, and only an operator can change that. */
    boolean isCondemned() {
        return !refusal.isEmpty() && (isDamaged || hasWrongData());
    }

    /** Returns whether the node has marked data on its disk as that of a second log. */
    boolean hasWrongData() {
        return volume().tree(MemoryVolume.DATA).stream().anyMatch(file -> file.endsWith("wrong-data"));
    }

    /** Returns whether the current process has lacked space or descriptors, or had an error of its disk. */
    boolean hasDiskFault() {
        return volume().wasShort() || volume().hasFailed();
    }

    /** Returns whether a running group may halt. A log waits for space, and neither a database nor a restore can. */
    boolean mayHalt(Throwable cause) {
        return run.excuse(LifecycleExcuse.HALT_ON_FAILED_DISK, volume().hasFailed())
                || run.excuse(
                        LifecycleExcuse.HALT_OF_EARLIER_RELEASE, run.releases().isTooOld(this, cause))
                || run.excuse(
                        LifecycleExcuse.HALT_ON_SHORT_DISK,
                        volume().wasShort()
                                && (run.settings().hasDatabases()
                                        || copies.values().stream().anyMatch(copy -> copy.group.gotBackup)))
                || run.excuse(
                        LifecycleExcuse.HALT_ON_DAMAGED_DISK,
                        isDamaged && DamagedDataException.in(cause).isPresent())
                || run.excuse(
                        LifecycleExcuse.HALT_OF_LOST_NODE,
                        isLost || copies.values().stream().anyMatch(GroupCopy::isLost))
                || run.excuse(LifecycleExcuse.HALT_ON_REPLACED_DISK, mayHaveSecondLog(cause))
                || run.excuse(
                        LifecycleExcuse.UNRECORDED_FOUNDER,
                        copies.values().stream().anyMatch(copy -> copy.group.isExcused() || copy.isOfExcusedLog()))
                || run.excuse(
                        LifecycleExcuse.OLD_COPY_UNNOTICED,
                        copies.values().stream().anyMatch(copy -> copy.group.hasUnnoticedOldCopy));
    }

    /**
     * Returns whether this node may find that its data is not that of its cluster. It has founded a log alone or from a backup on a
     * replaced disk, its image is from before it knew the id of that log, or a received database is all that it has of the first log.
     */
    private boolean mayHaveSecondLog(Throwable cause) {
        boolean restores = run.initialBackup().isPresent() || ownBackup.isPresent();
        boolean foundsAlone = restores
                || copies.values().stream().anyMatch(copy -> copy.isFounder && copy.group.founders.size() == 1);
        boolean isSecondLog = (hasWrongData() && DamagedDataException.in(cause).isPresent())
                || Stream.iterate(cause, Objects::nonNull, Throwable::getCause)
                        .anyMatch(EngineBootstrap.SecondLogException.class::isInstance);
        boolean lacksLogId = copies.values().stream()
                .anyMatch(copy -> copy.isOld
                        && copy.isFounder
                        && (copy.group.founders.size() == 1 || (restores && contact == null && isSecondLog))
                        && copy.status.logId() != copy.group.firstLog());
        return (contact == null && foundsAlone && hasReplacedDisk())
                || lacksLogId
                || (run.settings().hasDatabases()
                        && copies.values().stream().anyMatch(copy -> copy.group.logs.size() > 1));
    }

    @Override
    public boolean explains(String line, Throwable cause) {
        return super.explains(line, cause)
                // Work beside the log may fail, such as reading a snapshot for a peer.
                || volume().wasShort()
                || isDamaged
                || mayHalt(cause);
    }

    /** Restarts the process a while after one of its groups has halted. */
    void halted() {
        SimJvm own = jvm();
        run.eventQueue().in(random.between(0, 2 * SECOND), () -> {
            if (!own.hasEnded()) {
                crash(0);
            }
        });
    }

    /** Ends the process, and keeps it down for a time. In half of the cases the machine loses its power. */
    void crash(long downNanos) {
        end(random.happens(0.5));
        startIn(downNanos);
    }

    /** Closes the node in order, as on {@code SIGTERM}, and keeps it down for a time. */
    void stop(long downNanos) {
        SimJvm own = jvm();
        if (program == null || !program.beginClose()) {
            return;
        }
        note(() -> "is asked to stop");
        LifecycleProgram stopping = program;
        own.enterIn(0, () -> {
            stopping.close();
            if (!own.hasEnded()) {
                end(false);
                startIn(downNanos);
            }
        });
    }

    private void startIn(long nanos) {
        downUntilNanos = Math.max(downUntilNanos, now() + (run.hasFaults() ? nanos : Math.min(nanos, 3 * SECOND)));
        run.eventQueue().at(downUntilNanos, this::start);
    }

    @Override
    public void end(boolean losesPower) {
        if (jvm() == null) {
            return;
        }
        afterEvent();
        note(() -> losesPower ? "loses its power" : "ends");
        run.count(LifecycleSituation.POWER_LOSS, losesPower);
        acknowledged.clear();
        program = null;
        super.end(losesPower);
        for (GroupCopy copy : copies.values()) {
            copy.ranUntil(now());
            copy.node = null;
        }
    }

    /** Replaces the disk with an empty one. The service starts with its usual flags after a time. */
    void wipe(long downNanos) {
        end(false);
        note(() -> "loses its disk");
        wasWipedAfterReturn |= isLost && hasReturned;
        run.checker().requireTrash(this);
        copies.values().forEach(run.checker()::wiped);
        copies.clear();
        trash.clear();
        isDamaged = false;
        damageThatRefusesStart = "";
        isLost = false;
        hasReturned = false;
        mayReturn = true;
        ownBackup = Optional.empty();
        hasJoinedRestoredFounder = false;
        replaceLostContact();
        refusal = "";
        replaceDisk();
        startIn(downNanos);
    }

    /** Replaces the disk with an empty one, and adds {@code --restore} to the flags until the next wipe. */
    void wipeAndRestore(byte[] backup, long downNanos) {
        wipe(downNanos);
        note(() -> "gets --restore");
        ownBackup = Optional.of(backup);
    }

    boolean wasWipedAfterReturn() {
        return wasWipedAfterReturn;
    }

    Optional<byte[]> ownBackup() {
        return ownBackup;
    }

    /** Ends the process, and then cuts, empties or deletes a file of its data. Returns whether there was one. */
    boolean damage() {
        end(random.happens(0.5));
        // A missing file of another kind cannot be detected; see disk-format.md.
        List<Path> files = volume().tree(MemoryVolume.DATA).stream()
                .filter(file -> CHECKED_FILES.matcher(file.toString()).matches())
                .toList();
        if (!files.isEmpty()) {
            Path file = random.oneOf(files);
            long keptBytes = random.oneOf(List.of(-1L, 0L, random.between(1, 600), random.between(1, 2_000)));
            note(() -> "keeps " + keptBytes + " bytes of " + file);
            volume().damage(file, keptBytes);
            isDamaged = true;
            copies.values().forEach(copy -> copy.isDamaged = true);
        }
        startIn(random.between(0, SECOND));
        return !files.isEmpty();
    }

    /** Flips a bit in any file of the node. A database is left alone, because its checksums are the application's. */
    void flipBit(boolean isStopped) {
        if (isStopped) {
            end(random.happens(0.5));
            startIn(random.between(0, SECOND));
        }
        Map<String, List<Path>> kinds = new TreeMap<>();
        for (Path file : volume().tree(MemoryVolume.DATA)) {
            if (!volume().isDirectory(file)
                    && usedBytes(file) > 0
                    && !UNCHECKED_FILES.matcher(file.toString()).find()) {
                kinds.computeIfAbsent(
                                file.getFileName().toString().replaceAll("[-.].*", ""), first -> new ArrayList<>())
                        .add(file);
            }
        }
        if (kinds.isEmpty()) {
            return;
        }
        String kind = random.oneOf(List.copyOf(kinds.keySet()));
        Path file = random.oneOf(kinds.get(kind));
        // The headers are small, and have most of the fields.
        int offset =
                (int) random.between(0, Math.min(usedBytes(file), random.happens(0.3) ? 64 : Integer.MAX_VALUE) - 1L);
        int bit = (int) random.between(0, 7);
        note(() -> "gets bit " + bit + " of byte " + offset + " of " + file + " flipped");
        run.count("flip in " + kind);
        volume().flip(file, offset, bit);
        isDamaged = true;
        // A damaged last record looks like a write that a power loss has torn.
        copies.values().forEach(copy -> copy.mayForget(now()));
    }

    /** Returns the size of a file without the zeros at its end. */
    private int usedBytes(Path file) {
        byte[] bytes = bytes(file);
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        return used;
    }

    private byte[] bytes(Path file) {
        try {
            return volume().bytes(file);
        } catch (NoSuchFileException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    MachineImage image(long seed) {
        return new MachineImage(this, now(), volume().copy(seed, file -> {}), contact);
    }

    /** Ends the process, and starts it on an earlier image of its machine. */
    void rollBack(MachineImage image) {
        end(true);
        note(() -> "is rolled back to its image from " + image.nanos() / SimRun.MILLI + " ms");
        run.checker().requireTrash(this);
        replaceDisk(image.volume());
        contact = image.contact();
        isHeld = false;
        // The simulator itself has destroyed the copies that are newer than the image.
        trash.removeIf(copy -> !run.checker().isOnDisk(copy));
        run.checker().rolledBack(this);
        trash.removeIf(GroupCopy::isKept);
        startIn(random.between(0, 2 * SECOND));
    }

    /** Gives a stopped machine the disk and the flags of an image, without notifying {@link LifecycleChecker}. */
    void takeDisk(MachineImage image) {
        note(() -> "gets the disk of " + image.host().id() + " from " + image.nanos() / SimRun.MILLI + " ms");
        replaceDisk(image.volume());
        contact = image.contact();
        member = image.host().id();
        isInstalled = true;
    }

    /** Ends the process, moves a directory out of its reach, and starts it again. */
    void moveAside(Path directory) {
        if (directory.equals(MemoryVolume.DATA)) {
            wipe(0);
            return;
        }
        end(false);
        note(() -> "has " + directory + " moved aside");
        try {
            volume().move(directory, MemoryVolume.DATA.resolveSibling("aside-" + now()));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        Optional.ofNullable(copies.remove(directory.getFileName().toString())).ifPresent(run.checker()::wiped);
        refusal = "";
        damageThatRefusesStart = "";
        replaceLostContact();
        startIn(0);
    }

    /** Returns the message with which the node has last refused to start because of damage; else nothing. */
    String damageThatRefusesStart() {
        return damageThatRefusesStart;
    }

    boolean isDamaged() {
        return isDamaged;
    }

    /** Returns whether the node does not run all that its damaged disk had. */
    boolean refusesDamage() {
        return isDamaged && !(isListening() && copies.values().stream().allMatch(GroupCopy::runs));
    }

    /** Lost nodes that come back with their majority are another cluster, which a new node would join. */
    private void replaceLostContact() {
        if (contact != null && (run.host(contact).isLost || run.host(contact).isRemovedWithSecondLog())) {
            contact = run.operator().anyNodeBut(id());
        }
    }

    /** A removed sole founder may begin another cluster after the faults, when no operator retires second logs any more. */
    private boolean isRemovedWithSecondLog() {
        GroupHistory root = run.checker().root();
        return !run.hasFaults()
                && run.checker().isRemoved(id())
                && root.copyAt(id()).filter(copy -> !root.isOfFirstLog(copy)).isPresent();
    }

    /** Takes the machine out of service, and wipes its disk. */
    void retire() {
        isInstalled = false;
        wipe(0);
    }

    /** Takes the machine away with its disk. The checker does not look at its status any more. */
    void lose() {
        end(true);
        isInstalled = false;
        isLost = true;
        hasReturned = false;
    }

    /** Takes a lost machine away again, and never starts it with this disk. */
    void loseForGood() {
        lose();
        mayReturn = false;
    }

    /** Starts a lost machine that the cluster has not given up yet. */
    void returnAsMember() {
        isLost = false;
        isInstalled = true;
        startIn(0);
    }

    /** Returns whether the current process was running at a time. */
    boolean hasRunSince(long nanos) {
        return startedNanos <= nanos;
    }

    /** Returns whether the disk had a directory of a cluster before the current process began. */
    boolean hadAtStart(String cluster) {
        return identitiesAtStart.contains(cluster);
    }

    /** Returns for how long the current process has run. */
    long uptimeNanos() {
        return now() - startedNanos;
    }

    /** Returns whether a stop was requested; its groups may not have noticed that yet. */
    boolean isAskedToStop() {
        return program != null && program.isClosing();
    }

    List<GroupCopy> trash() {
        return trash;
    }

    /** Returns whether damage has taken the file that marks a directory as that of a run-time group. */
    boolean lacksGroupFile(String group) {
        return isDamaged
                && !volume().exists(MemoryVolume.DATA
                        .resolve("groups")
                        .resolve(group)
                        .resolve("group"));
    }

    boolean hasReturned() {
        return hasReturned;
    }

    boolean isLost() {
        return isLost;
    }

    /** Starts a lost machine with its old data, unless another one has its id by now. */
    void returnFromLoss() {
        if (!mayReturn) {
            return;
        }
        GroupCopy own = copy(run.checker().root().name);
        run.count(LifecycleSituation.LOST_NODE_RETURNED, isLost);
        hasReturned = isLost;
        if (isLost && (own == null || (own.durableIndex == 0 && (own.isCurrent() || contact == null)))) {
            // Without entries, it joins like a new node, so the checker must follow it. Its copies with entries stay
            // lost.
            isLost = false;
            isInstalled = true;
            replaceLostContact();
            copies.values().stream()
                    .filter(copy -> copy.durableIndex == 0)
                    .forEach(copy -> copy.state = GroupCopy.State.KEPT);
        }
        startIn(0);
    }

    /** Stops the node, in order if it can, and keeps it down until {@link #release}. */
    void hold() {
        isHeld = true;
        if (isListening() && program.hasStarted() && random.happens(0.7)) {
            stop(0);
        } else {
            crash(0);
        }
    }

    void release() {
        isHeld = false;
        comeBack();
    }

    /** Restarts a process that does not run all its groups after a fault of its disk, because it tries only once to open their data. */
    void restartIfIncomplete() {
        if (isAwake() && hasDiskFault() && !copies.values().stream().allMatch(GroupCopy::runs)) {
            stop(0);
        }
    }

    /** Runs a command on the disk of the stopped node, and returns whether it has succeeded; blocks. */
    boolean runCommand(BooleanSupplier command) {
        if (jvm() != null) {
            return false;
        }
        SimJvm own = launch();
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        own.enterIn(threadNanos(), () -> result.complete(command.getAsBoolean() && !own.hasEnded()));
        run.threads().await(() -> result.isDone() || own.hasEnded(), 200 * SECOND);
        crash(0);
        return result.getNow(false);
    }

    /** Ends the faults of this machine, and a process whose disk has failed. */
    void endFaults() {
        volume().calm();
        stallDisk(0);
        slowDiskNanos = 0;
        if (volume().hasFailed()) {
            end(false);
        }
        comeBack();
    }

    /** Starts a node that is down, and lets it create its groups. */
    void comeBack() {
        downUntilNanos = 0;
        lateUntilNanos.replaceAll((name, until) -> 0L);
        start();
    }

    /**
     * Returns whether the program can make the state machine for a new copy of a group. It may fail for a long time, so that this
     * member begins after others have gone.
     */
    boolean canCreate(String name) {
        // The target of a move is seldom late, unless it is a founder: that holds up all further moves.
        boolean isFounder = run.checker()
                .catalogs()
                .latest()
                .group(name)
                .filter(group -> group.founders().containsKey(id().value()))
                .isPresent();
        double probability = run.settings().lateStarts() * (isFounder ? 1 : 0.2);
        long untilNanos = lateUntilNanos.computeIfAbsent(
                name, none -> random.happens(probability) ? now() + random.between(0, 60 * SECOND) : 0);
        if (run.hasFaults() && now() < untilNanos) {
            return false;
        }
        lateUntilNanos.remove(name);
        return true;
    }

    /** Sometimes lets other threads run during an fsync. Each such wait costs two switches of real threads. */
    @Override
    protected void syncing(Path file) {
        if (random.happens(0.01)) {
            SimJvm.current().sleep(diskNanos());
        }
    }

    /** Sometimes lets other threads run before an open or a write, a few of these times for long enough to replace the file. */
    private void accessing(Path file) {
        if (run.hasFaults() && run.settings().hasDiskSwitches() && random.happens(0.03)) {
            SimJvm.current().sleep(random.happens(0.2) ? random.between(0, SECOND) : diskNanos());
        }
    }

    @Override
    public void pause(long nanos) {
        super.pause(nanos);
        run.reachability().disturb(id(), nanos);
    }

    /** Makes each command of the program's state machines hang until this is called with false. */
    void hangMachines(boolean hangs) {
        hangsMachines = hangs;
    }

    boolean hangsMachines() {
        return hangsMachines;
    }

    /** Makes each task of the disk take up to this much longer. */
    void slowDisk(long nanos) {
        slowDiskNanos = nanos;
    }

    /** Returns whether the process runs, and is not paused. */
    boolean isAwake() {
        return isListening() && pausedUntilNanos() <= now();
    }

    private long now() {
        return run.eventQueue().now();
    }

    @Override
    public void afterEvent() {
        if (program != null && run.splitChecker().isPresent()) {
            program.observe(run.splitChecker().get());
            return;
        }
        if (program != null) {
            program.observeLostCopies();
        }
        if (program == null || isLost || hasJoinedRestoredFounder) {
            return;
        }
        if (ownBackup.isPresent()) {
            program.plainCluster().ifPresent(run.founders()::restoredAs);
        } else if (contact != null
                && copies.isEmpty()
                && program.plainCluster()
                        .filter(run.founders()::isOfRestoredFounder)
                        .isPresent()) {
            note(() -> "joins the cluster of the founder with --restore");
            hasJoinedRestoredFounder = true;
            retireAfterRestoredFounder();
        } else {
            program.observe();
            // Only now has the checker seen the state with these commands, which a leader may have reached in this
            // event.
            acknowledged.forEach(command -> run.checker().oldCommands().acknowledged(this, command));
            acknowledged.clear();
        }
    }

    @Override
    protected void acknowledged(SimJvm sender, CatalogCommand command) {
        if (!sender.hasEnded()) {
            acknowledged.add(command);
        }
    }

    /** The operator gives up the second cluster as a whole. */
    private void retireAfterRestoredFounder() {
        run.eventQueue().in(SECOND, () -> {
            if (hasJoinedRestoredFounder && run.founders().isRestoring()) {
                retireAfterRestoredFounder();
            } else if (hasJoinedRestoredFounder) {
                retire();
            }
        });
    }

    /** Returns the program that runs; null if none does. */
    LifecycleProgram program() {
        return program;
    }

    /** Returns the copy of the group with this name; null if there is none. */
    GroupCopy copy(String name) {
        return copies.get(name);
    }

    Collection<GroupCopy> copies() {
        return copies.values();
    }

    void add(GroupCopy copy) {
        copies.put(copy.group.name, copy);
    }

    void remove(GroupCopy copy) {
        copies.remove(copy.group.name, copy);
    }

    @Override
    protected MemoryVolume.Sizes sizes() {
        return run.settings().sizes();
    }

    @Override
    public long threadNanos() {
        return random.between(MICRO, run.settings().maxThreadNanos());
    }

    @Override
    public long diskNanos() {
        Faults faults = run.settings().baseline();
        return random.between(faults.minFlush().toNanos(), faults.maxFlush().toNanos() + slowDiskNanos);
    }
}
