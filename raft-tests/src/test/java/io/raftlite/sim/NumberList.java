package io.raftlite.sim;

import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The state machine of a {@link LifecycleRun}: a list of numbers, each of which is written only once in a run. So the list shows
 * which log has made it, whatever ids the nodes give to their logs.
 */
final class NumberList implements StateMachine {
    /**
     * The result of each command and query.
     *
     * @param first the first number, which identifies the log; 0 if there is none
     * @param hash of all numbers, in their order
     */
    record Summary(long first, long count, long hash) {
        static Summary of(ByteBuffer bytes) {
            ByteBuffer in = bytes.duplicate();
            return new Summary(in.getLong(), in.getLong(), in.getLong());
        }
    }

    interface Listener {
        void applied(long number, long index, Summary after);
    }

    private final Listener listener;
    private final List<Long> numbers = new ArrayList<>();
    private long hash;

    NumberList(Listener listener) {
        this.listener = listener;
    }

    static ByteBuffer command(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
    }

    Summary summary() {
        return new Summary(numbers.isEmpty() ? 0 : numbers.get(0), numbers.size(), hash);
    }

    @Override
    public ByteBuffer apply(long index, ByteBuffer command) {
        long number = command.getLong(command.position());
        add(number);
        listener.applied(number, index, summary());
        return query(command);
    }

    private void add(long number) {
        numbers.add(number);
        hash = Lots.with(hash, number);
    }

    @Override
    public ByteBuffer query(ByteBuffer query) {
        Summary summary = summary();
        return ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(summary.first)
                .putLong(summary.count)
                .putLong(summary.hash)
                .flip();
    }

    @Override
    public Snapshot snapshot() {
        List<Long> copy = List.copyOf(numbers);
        return stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            out.writeInt(copy.size());
            for (long number : copy) {
                out.writeLong(number);
            }
        };
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
        DataInputStream in = new DataInputStream(snapshot);
        clear();
        for (int left = in.readInt(); left > 0; left--) {
            add(in.readLong());
        }
    }

    void clear() {
        numbers.clear();
        hash = 0;
    }
}
