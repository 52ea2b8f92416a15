package io.raftlite.node.kv;

import io.raftlite.protocol.Content;
import io.raftlite.protocol.ExportWriter;
import io.raftlite.protocol.StoreBackup;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the keys with a TTL that a restore brings back, in their order. */
final class TtlKeys {
    /** A key with the time that was left at the backup. */
    record Key(String name, Content value, long leftMillis) {
        byte[] item(long version, long lease) {
            return PackedItem.of(name, new Value(value, version, lease));
        }
    }

    private final StoreBackup.@Nullable ExpiringKeys all;
    private final Predicate<String> isTaken;

    /**
     * @param in stands after the keys that do not expire
     * @param backupMillis the log time of the backup; empty for a restore without such keys
     * @param isTaken whether a live key has a TTL or a lease. That may be somebody's lock, so it stays
     */
    TtlKeys(DataInputStream in, OptionalLong backupMillis, Predicate<String> isTaken) throws IOException {
        this.all = backupMillis.isPresent() ? new StoreBackup.ExpiringKeys(in, backupMillis.getAsLong()) : null;
        this.isTaken = isTaken;
    }

    /** Returns null after the last key. */
    @Nullable
    Key next() throws IOException {
        if (all == null) {
            return null;
        }
        for (ExportWriter.Item item = all.next(); item != null; item = all.next()) {
            if (StoreBackup.isRestored(item) && !isTaken.test(item.key())) {
                return new Key(item.key(), item.value(), item.ttlMillis().orElseThrow());
            }
        }
        return null;
    }
}
