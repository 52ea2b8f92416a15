package io.raftlite.bench;

import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** The commands of the machines that {@link StateOnDiskBenchmark} compares: each stores a value under a number. */
final class ValueCommands {
    /** The duration of every query. A query sleeps, so that it takes no CPU time from the commands. */
    static final Duration QUERY_TIME = Duration.ofSeconds(3);

    /** The machine in memory, with which the databases are compared. */
    static final class InMemory implements StateMachine {
        private final Map<Long, byte[]> values = new HashMap<>();

        @Override
        public ByteBuffer apply(long index, ByteBuffer command) {
            values.put(command.getLong(), rest(command));
            return nothing();
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return slowQuery();
        }

        @Override
        public Snapshot snapshot() {
            Map<Long, byte[]> copy = new HashMap<>(values);
            return out -> {
                DataOutputStream data = new DataOutputStream(out);
                data.writeInt(copy.size());
                for (Map.Entry<Long, byte[]> entry : copy.entrySet()) {
                    data.writeLong(entry.getKey());
                    data.writeInt(entry.getValue().length);
                    data.write(entry.getValue());
                }
                data.close();
            };
        }

        @Override
        public void restore(InputStream snapshot) throws IOException {
            DataInputStream data = new DataInputStream(snapshot);
            values.clear();
            for (int left = data.readInt(); left > 0; left--) {
                values.put(data.readLong(), data.readNBytes(data.readInt()));
            }
        }
    }

    private ValueCommands() {}

    static ByteBuffer put(long key, byte[] value) {
        return ByteBuffer.allocate(Long.BYTES + value.length)
                .putLong(key)
                .put(value)
                .flip();
    }

    static byte[] rest(ByteBuffer command) {
        byte[] value = new byte[command.remaining()];
        command.get(value);
        return value;
    }

    static ByteBuffer nothing() {
        return ByteBuffer.allocate(0);
    }

    static ByteBuffer slowQuery() {
        try {
            Thread.sleep(QUERY_TIME.toMillis());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
        return nothing();
    }
}
