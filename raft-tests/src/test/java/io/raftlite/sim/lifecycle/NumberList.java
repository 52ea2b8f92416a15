package io.raftlite.sim.lifecycle;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import io.raftlite.sim.KitInternals;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The state machine of a {@link LifecycleRun}: a list of numbers, each of which is sent to only one group. So the list shows
 * which log has made it, whatever ids the nodes give to their logs.
 */
final class NumberList implements StateMachine {
    /**
     * The result of each command and query.
     *
     * @param first the first number, which identifies the log; 0 if there is none
     * @param hash of all numbers with their indexes and versions, in their order
     * @param index of the last number
     * @param timeMillis the log time of the last number
     */
    record Summary(long first, long count, long hash, long index, long timeMillis) {
        static final Summary EMPTY = new Summary(0, 0, 0, 0, 0);
        static final int BYTES = 5 * Long.BYTES;

        static Summary of(ByteBuffer bytes) {
            ByteBuffer in = bytes.duplicate();
            return new Summary(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
        }

        ByteBuffer encode() {
            return ByteBuffer.allocate(BYTES)
                    .putLong(first)
                    .putLong(count)
                    .putLong(hash)
                    .putLong(index)
                    .putLong(timeMillis)
                    .flip();
        }
    }

    /** Begins a snapshot, so that the checker finds it in a backup of any format. */
    private static final String MARK = "numbers:";

    /** The polynomial of CRC32C. Adding it to any bytes changes no checksum over them. */
    private static final long POLYNOMIAL = 0xF176EC0501L;

    private final LifecycleReleases releases;
    private final Optional<Versions> versions;
    private final Consumer<LogHistory.Step> listener;
    private final List<Long> numbers = new ArrayList<>();
    private Summary summary = Summary.EMPTY;

    /** The version to which the state is migrated; its snapshot has that as its schema. */
    private long schema = 1;

    /** The last command or migration, also one before a restore. */
    private ApplyContext last = new ApplyContext(0, 0, 1);

    NumberList(LifecycleReleases releases, Optional<Versions> versions, Consumer<LogHistory.Step> listener) {
        this.releases = releases;
        this.versions = versions;
        this.listener = listener;
    }

    static ByteBuffer command(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
    }

    /** Returns a command that needs a version. */
    static ByteBuffer command(long number, int version) {
        return ByteBuffer.allocate(Long.BYTES + 1)
                .putLong(number)
                .put((byte) version)
                .flip();
    }

    /** Returns the state in a backup. */
    static Summary summaryIn(byte[] backup) {
        return Summary.of(ByteBuffer.wrap(backup).position(afterMark(backup)));
    }

    /** Returns an intact backup that this machine cannot read. */
    static byte[] withNewerSchema(byte[] backup) {
        int at = afterMark(backup) + Summary.BYTES;
        ByteBuffer bytes = ByteBuffer.wrap(backup.clone());
        return bytes.putLong(at, bytes.getLong(at) ^ POLYNOMIAL).array();
    }

    private static int afterMark(byte[] backup) {
        int position = new String(backup, StandardCharsets.ISO_8859_1).indexOf(MARK);
        KitInternals.require(position >= 0, "a backup has no state: " + backup.length + " bytes");
        return position + MARK.length();
    }

    boolean isUnused() {
        return schema == 1 && numbers.isEmpty();
    }

    Summary summary() {
        return summary;
    }

    @Override
    public Optional<Versions> declaredVersions() {
        return versions;
    }

    private int latestVersion() {
        return versions.map(Versions::latest).orElse(1);
    }

    @Override
    public int versionNeededBy(ByteBuffer command) {
        return command.remaining() > Long.BYTES ? command.get(command.position() + Long.BYTES) : 1;
    }

    @Override
    public void validate(ByteBuffer command) {
        if (versionNeededBy(command) > latestVersion()) {
            throw new IllegalArgumentException("the command is of a later release");
        }
    }

    @Override
    public void migrate(ApplyContext entry) {
        releases.require(++schema == entry.version(), "each migration runs once: schema " + schema + " at " + entry);
        releases.migrated(summary, entry.version() <= last.version());
        last = entry.version() > last.version() ? entry : last;
    }

    @Override
    public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
        releases.require(schema == entry.version(), "a state has the version of its entry: " + schema + " at " + entry);
        releases.require(
                versionNeededBy(command) <= entry.version(), "a command is above the version in force: " + entry);
        releases.requireNewRules(entry.version());
        releases.require(
                entry.index() < last.index() || entry.version() >= last.version(),
                "the version falls: " + entry + " after " + last);
        last = entry;
        long index = entry.index();
        long number = command.getLong(command.position());
        Summary before = summary;
        numbers.add(number);
        summary = new Summary(
                numbers.get(0),
                numbers.size(),
                KitInternals.hash(KitInternals.hash(before.hash, number), index) + schema - 1,
                index,
                entry.timeMillis());
        listener.accept(new LogHistory.Step(number, index, before, summary));
        return summary.encode();
    }

    @Override
    public ByteBuffer query(ByteBuffer query) {
        return summary.encode();
    }

    @Override
    public Snapshot snapshot() {
        List<Long> copy = List.copyOf(numbers);
        byte[] head = summary.encode().array();
        long captured = schema;
        return stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            out.writeBytes(MARK);
            out.write(head);
            out.writeLong(captured);
            for (long number : copy) {
                out.writeLong(number);
            }
            out.close();
        };
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
        DataInputStream in = new DataInputStream(snapshot);
        clear();
        in.skipNBytes(MARK.length());
        summary = Summary.of(ByteBuffer.wrap(in.readNBytes(Summary.BYTES)));
        schema = in.readLong();
        if (schema > latestVersion()) {
            // The state has changed by now, as in a machine that fails halfway.
            throw new IOException("the numbers have a newer schema");
        }
        while (numbers.size() < summary.count) {
            numbers.add(in.readLong());
        }
    }

    void clear() {
        numbers.clear();
        schema = 1;
        summary = Summary.EMPTY;
    }
}
