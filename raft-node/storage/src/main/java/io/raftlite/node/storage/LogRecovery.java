package io.raftlite.node.storage;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.NodeId;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Reads a log after a restart. An incomplete tail, which a crash leaves, is removed; a damaged log is refused.
 *
 * <p>After a crash, any subset of the blocks since the last fsync may be on the disk; all fsynced blocks are. Every
 * record has the position up to which the log was durable when it was written. So:
 *
 * <pre>
 *   position   0 ......... 500 ......... 900 ......... 1300
 *   record     a            b  (damaged)  c  durable=500        b and c were one unsynced batch: cut at b
 *   record     a            b  (damaged)  c  durable=900        b was durable before c was written: refuse
 * </pre>
 *
 * <p>A damaged record in any segment but the last was durable, because a segment is fsynced before the next one is
 * created. No crash shortens a file, or removes the last segment, so these are damage too. Everything is read before anything is changed, so a log that is refused stays as it was.
 *
 * <p>The bytes after the end of the log are overwritten with zeroes and fsynced before anything is appended. Otherwise
 * a record of the removed tail could reappear after a later crash, behind a new one of the same length. The tail has
 * nothing that was acknowledged, because an acknowledgement follows the fsync.
 */
final class LogRecovery {
    private static final String UNCHANGED = "; nothing was changed: check the disk";

    private final Disk disk;
    private final IdentityFile identity;
    /** {@link Checkpoint#NONE} unless this is the shared log. */
    private final Checkpoint checkpoint;
    /** The last repair runs first: after a crash between two, no old record may follow one that installs the checkpoint. */
    private final Deque<LogWriter.Step> repairs = new ArrayDeque<>(0);

    private final List<Segment> segments = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final TreeMap<Long, Configuration> configurations = new TreeMap<>();
    private EntryIndex index = new EntryIndex(true);
    private Optional<SnapshotMeta> installed = Optional.empty();
    private HardState hardState = HardState.INITIAL;
    private long commitHint;
    private long position;
    private long durable;
    private long records;
    private LogTail logTail = new LogTail(0, 0, 0, false);
    private Optional<OfflineData.Torn> torn = Optional.empty();
    private Optional<String> repaired = Optional.empty();
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    private LogRecovery(Disk disk, IdentityFile identity, Checkpoint checkpoint) {
        this.checkpoint = checkpoint;
        this.disk = disk;
        this.identity = identity;
    }

    /**
     * The result: the initial state, a writer that continues the log, and the snapshots.
     *
     * @param lost the last entry that the members of a lost quorum may have had; {@link EntryId#ZERO} if none were
     * @param torn the removed tail, with a warning
     * @param repaired describes damage that has lost nothing, with a warning
     * @param warnings messages for the operator
     */
    record Result(
            RecoveredState state,
            LogWriter writer,
            SnapshotFiles snapshots,
            EntryId lost,
            Optional<OfflineData.Torn> torn,
            Optional<String> repaired,
            List<String> warnings) {
        Result {
            warnings = List.copyOf(warnings);
        }

        /** Returns this result as if the log had been empty. */
        Result withoutTail() {
            RecoveredState empty = RecoveredState.fresh(Configuration.EMPTY);
            return new Result(empty, writer, snapshots, lost, torn, repaired, warnings);
        }
    }

    /** Creates the first, empty segment of a log. */
    static void create(Disk disk, long logId, long segmentBytes) throws IOException {
        LogWriter.create(disk, SpareFiles.reserve(disk, segmentBytes), new SegmentHeader(1, logId, 0))
                .file()
                .close();
    }

    /** Recovers the log of a directory. */
    static Result recover(Disk disk, IdentityFile identity, long segmentBytes, long tailBytes, Executor reserver)
            throws IOException {
        LogRecovery recovery =
                new LogRecovery(disk, identity, isShared(identity) ? Checkpoint.read(disk) : Checkpoint.NONE);
        try {
            recovery.readAll();
            BaseSnapshotSelector choice = new BaseSnapshotSelector(
                    disk, recovery.index, recovery.installed, identity.birth().initial());
            SnapshotMeta base = choice.choose(recovery.warnings::add);
            // In this order, because unfinished files may use the space that the tail needs.
            recovery.cleanDirectory();
            recovery.repair();
            recovery.truncateTail();
            recovery.markLastSegment();
            SnapshotFiles snapshots = new SnapshotFiles(disk, base.last());
            LogWriter writer = new LogWriter(
                    disk,
                    recovery.segments,
                    recovery.index,
                    recovery.position,
                    new SpareFiles(disk, segmentBytes, snapshots::expectedLogBytes, reserver));
            EntryId lost = EntryId.ZERO;
            if (identity.recovery().isPresent()) {
                base = recovery.forceConfiguration(identity.recovery().get(), base, snapshots);
                lost = identity.recovery().get().lost();
                recovery.skipTo(lost.term());
            }
            RecoveredState state = recovery.state(writer, base, tailBytes);
            if (base.index() > 0) {
                snapshots.installed(base.last());
                snapshots.deleteUnneeded();
            }
            return new Result(state, writer, snapshots, lost, recovery.torn, recovery.repaired, recovery.warnings);
        } catch (Exception failure) {
            for (Segment segment : recovery.segments) {
                segment.file().close();
            }
            throw failure;
        }
    }

    private static boolean isShared(IdentityFile identity) {
        return identity.birth().cluster().equals(SharedLog.BIRTH.cluster());
    }

    /**
     * Replaces all configurations from before a recovery. The snapshot's file is written again with the new one,
     * because a peer checks that it matches the offer.
     */
    private SnapshotMeta forceConfiguration(QuorumRecovery recovery, SnapshotMeta base, SnapshotFiles snapshots)
            throws IOException {
        configurations.values().removeIf(recovery::replaces);
        if (!recovery.replaces(base.configuration())) {
            return base;
        }
        // The core knows by the index 0 that no leader has appended this configuration yet.
        long configurationIndex = recovery.needsAllVotes() ? 0 : base.configurationIndex();
        SnapshotMeta forced =
                new SnapshotMeta(base.last(), base.timeMillis(), configurationIndex, recovery.configuration());
        if (base.index() > 0) {
            snapshots.save(forced, out -> {
                try (InputStream content = snapshots.open(base)) {
                    content.transferTo(out);
                }
            });
        }
        return forced;
    }

    /** Skips the terms that lost members may have used. That needs no write: a vote in a later term is in the log. */
    private void skipTo(long term) {
        if (hardState.term() < term) {
            hardState = new HardState(term, NodeId.NONE);
        }
    }

    private void readAll() throws IOException {
        List<String> names =
                disk.list().stream().filter(SegmentHeader::isFileName).toList();
        if (names.isEmpty()) {
            throw new DamagedDataException("the log files are missing" + UNCHANGED);
        }
        for (String name : names) {
            open(name);
        }
        index = new EntryIndex(segments.get(0).header().number() == 1);
        position = segments.get(0).header().startPosition();
        for (int i = 0; i < segments.size(); i++) {
            boolean last = i == segments.size() - 1;
            Segment segment = segments.get(i);
            long end = last ? Long.MAX_VALUE : segments.get(i + 1).header().startPosition();
            int offset = readRecords(segment, Math.min(end, checkpoint.position()));
            if (last) {
                readTail(segment, offset);
                requireEnd(segment, offset);
            } else if (end != position) {
                throw corrupt(segment, offset);
            }
        }
        if (records == 0 && segments.get(0).header().number() > 1) {
            throw new DamagedDataException(segments.get(0).fileName() + " is corrupt at offset " + SegmentHeader.BYTES
                    + ": term and vote are lost, because the log has no intact record" + UNCHANGED);
        }
        long first = segments.get(0).header().number();
        // A compaction keeps the last record with entries, so a log that has only votes has lost its earlier files.
        if (first > 1 && index.firstPosition() == Long.MAX_VALUE && !isShared(identity)) {
            throw new DamagedDataException(
                    "the log file " + SegmentHeader.fileName(first - 1) + " is missing" + UNCHANGED);
        }
    }

    /**
     * Removes unfinished files, and makes the names of the others durable: a process that was killed may not have done
     * so.
     */
    private void cleanDirectory() throws IOException {
        for (String name : disk.list()) {
            if (SpareFiles.isTemporary(name)
                    || name.endsWith(SnapshotFiles.TEMPORARY)
                    || DataDirectory.isLeftover(name)) {
                disk.delete(name);
            }
        }
        disk.fsyncDirectory();
    }

    private void open(String name) throws IOException {
        Disk.File file = disk.open(name);
        SegmentHeader header;
        try {
            header = SegmentHeader.read(name, file);
            segments.add(new Segment(header, file, file.sizeBytes()));
        } catch (Exception failure) {
            file.close();
            throw failure;
        }
        if (!name.equals(SegmentHeader.fileName(header.number())) || header.logId() != identity.incarnation()) {
            throw new DamagedDataException(name + " belongs to another log: it was copied or renamed" + UNCHANGED);
        }
        long expected = segments.get(0).header().number() + segments.size() - 1;
        if (header.number() != expected) {
            throw new DamagedDataException(
                    "the log file " + SegmentHeader.fileName(expected) + " is missing before " + name + UNCHANGED);
        }
    }

    /** Replays the intact records of a segment, and returns their end offset. Those before {@code unneeded} may be damaged. */
    private int readRecords(Segment segment, long unneeded) throws IOException {
        read(segment);
        int offset = SegmentHeader.BYTES;
        while (patchesDamage(segment, offset, unneeded) || WalFormat.isRecord(buffer, offset, position)) {
            replay(segment, offset);
            durable = Math.max(durable, WalFormat.durable(buffer, offset));
            records++;
            int size = WalFormat.sizeBytes(buffer, offset);
            offset += size;
            position += size;
        }
        return offset;
    }

    /** Patches the checkpointed records of a segment from the first damage on; {@link #repair} writes the patch. */
    private boolean patchesDamage(Segment segment, int offset, long unneeded) {
        if (position >= unneeded
                || segment.offset(unneeded) > segment.sizeBytes()
                || (repairs.isEmpty() && WalFormat.isRecord(buffer, offset, position))) {
            return false;
        }
        if (repairs.isEmpty()) {
            repaired = Optional.of(segment.fileName() + " is damaged at offset " + offset
                    + ", before the checkpoint: nothing is lost, and a start repairs it; check the disk");
        }
        ByteBuffer changed = checkpoint.patch(buffer, offset, position, unneeded);
        repairs.push(() -> {
            segment.file().write(offset, changed);
            segment.file().fsync();
        });
        return true;
    }

    private void repair() throws IOException {
        repaired.ifPresent(warnings::add);
        for (LogWriter.Step repair : repairs) {
            repair.run();
        }
    }

    private void read(Segment segment) throws IOException {
        int size = Math.toIntExact(segment.sizeBytes());
        if (buffer.capacity() < size) {
            buffer = ByteBuffer.allocate(size);
        }
        buffer.clear().limit(size);
        segment.file().read(0, buffer);
        buffer.flip();
    }

    private void replay(Segment segment, int offset) throws StorageException {
        try {
            replay(segment, offset, WalFormat.body(buffer, offset));
        } catch (IllegalArgumentException wrong) {
            // The checksum is right, so the bytes were written on purpose.
            throw new StorageException(
                    segment.fileName() + " holds at offset " + offset
                            + " data that this version does not support: " + wrong.getMessage()
                            + "; nothing was changed: start the newer version again",
                    wrong);
        } catch (BufferUnderflowException wrong) {
            throw corrupt(segment, offset);
        }
    }

    private void replay(Segment segment, int offset, WalFormat.Body body) throws StorageException {
        hardState = body.hardState();
        commitHint = body.commitHint();
        if (body.install().isPresent()) {
            installed = body.install();
            index.install(position, installed.get().index());
            configurations.clear();
        }
        if (body.truncateFrom() > 0) {
            index.truncateFrom(body.truncateFrom());
            configurations.tailMap(body.truncateFrom(), true).clear();
        }
        ByteBuffer entries = body.entries();
        if (body.count() > 0) {
            index.startRecord(position, entries.getLong(entries.position() + 8));
        }
        for (int i = 0; i < body.count(); i++) {
            int at = entries.position();
            if (!index.add(entries.getLong(at + 8), entries.getLong(at + 16))) {
                throw corrupt(segment, offset);
            }
            int type = entries.get(at + 32);
            if (Stream.of(Entry.Type.values()).noneMatch(known -> known.code() == type)) {
                throw new IllegalArgumentException("entry has the unknown type " + type);
            }
            if (type == Entry.Type.CONFIGURATION.code()) {
                Entry entry = Entry.decode(entries.duplicate());
                configurations.put(entry.index(), Configuration.decode(entry.payload()));
            }
            entries.position(at + entries.getInt(at) + 8);
        }
    }

    /** Checks the bytes after {@code offset}, where the log ends unless they prove that more of it was durable. */
    private void readTail(Segment segment, int offset) throws StorageException {
        LogTail found = LogTail.of(buffer, offset, position, segment.header());
        if (found.provesDamage()) {
            throw corrupt(segment, offset);
        }
        logTail = found;
        if (WalFormat.isEnd(buffer, offset, position)) {
            durable = Math.max(durable, WalFormat.durable(buffer, offset));
        }
        if (found.tornBytes() > 0) {
            torn = Optional.of(new OfflineData.Torn(segment.fileName(), offset, found.tornBytes()));
        }
    }

    /** Refuses a log that may have continued after {@code offset}: in a part of the file, or in a file, that is missing. */
    private void requireEnd(Segment last, int offset) throws IOException {
        if (last.header().hasNext(last.file())) {
            throw new DamagedDataException(
                    "the log file " + SegmentHeader.fileName(last.header().number() + 1) + " is missing" + UNCHANGED);
        }
        boolean showsEnd = torn.isEmpty() && last.sizeBytes() - offset >= WalFormat.HEADER_BYTES;
        long reservedBytes = reservedBytes(last);
        if (last.sizeBytes() < reservedBytes && !showsEnd) {
            throw new DamagedDataException(last.fileName() + " was cut short: it has " + last.sizeBytes() + " of "
                    + reservedBytes + " bytes, and the rest may have had acknowledged writes" + UNCHANGED);
        }
    }

    /** Returns the size with which a segment was created. For a release before 1.4, it is the smallest size that this used. */
    private long reservedBytes(Segment segment) throws IOException {
        long recorded = SegmentHeader.reservedBytes(segment.file());
        if (recorded != 0) {
            return recorded;
        }
        boolean isOfGroup = identity.birth().clusterName().contains("/");
        return !isOfGroup ? 16 << 20 : segment.header().number() == 1 ? 32 << 10 : 4 << 20;
    }

    /** Makes the last segment known to the one before it, which a crash or an earlier release has not done. */
    private void markLastSegment() throws IOException {
        if (segments.size() > 1) {
            Segment before = segments.get(segments.size() - 2);
            if (!before.header().hasNext(before.file())) {
                before.header().markNext(before.file());
            }
        }
    }

    /**
     * Ends the log after its last intact record, and makes it durable in the state in which it was read.
     *
     * <p>Everything after the last position that is known to be durable is written again. The system may have pages
     * that never reached the disk: after a failed fsync it treats them as written, and another fsync would only report
     * success.
     */
    private void truncateTail() throws IOException {
        torn.ifPresent(cut -> warnings.add("removes an incomplete last write file=" + cut.file() + " offset="
                + cut.offset() + " bytes=" + cut.bytes()));
        Segment segment = segments.get(segments.size() - 1);
        boolean isDurable = durable == position;
        long from = isDurable
                ? logTail.clearFrom()
                : segment.offset(Math.max(durable, segment.header().startPosition()));
        int to = isDurable ? logTail.end() : buffer.limit();
        Arrays.fill(buffer.array(), logTail.clearFrom(), Math.max(logTail.clearFrom(), logTail.end()), (byte) 0);
        if (from < to) {
            segment.file().write(from, buffer.slice((int) from, to - (int) from));
        }
        segment.file().fsync();
    }

    private static StorageException corrupt(Segment segment, long offset) {
        return new DamagedDataException(segment.fileName() + " is corrupt at offset " + offset
                + ": a record there is damaged, and later ones prove that it was durable" + UNCHANGED);
    }

    private RecoveredState state(LogWriter writer, SnapshotMeta base, long tailBytes) throws IOException {
        List<RecoveredState.ConfigurationAt> behind = new ArrayList<>();
        configurations
                .tailMap(base.index(), false)
                .forEach((at, configuration) -> behind.add(new RecoveredState.ConfigurationAt(at, configuration)));
        List<Entry> tail = List.of();
        List<EntryId> termStarts = List.of();
        if (index.lastIndex() > base.index()) {
            int first = index.recordFrom(position - tailBytes);
            tail = writer.load(Math.max(index.firstIndex(first), base.index() + 1), Long.MAX_VALUE);
            termStarts = termStarts(base.index() + 1);
        }
        return new RecoveredState(hardState, commitHint, base, behind, termStarts, index.lastIndex(), tail);
    }

    private List<EntryId> termStarts(long first) {
        List<EntryId> starts = new ArrayList<>();
        starts.add(new EntryId(first, index.term(first)));
        index.termStarts().stream().filter(start -> start.index() > first).forEach(starts::add);
        return starts;
    }
}
