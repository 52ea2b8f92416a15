package io.raftlite.node.kv;

import io.raftlite.protocol.Content;
import io.raftlite.protocol.Page;
import io.raftlite.protocol.Scan;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransactionResult;
import io.raftlite.replica.Snapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A store whose commands get an index and a time, and which records its changes as {@code index key=value}. */
final class TestStore implements ChangeListener {
    final List<String> changes = new ArrayList<>();
    final KeyValueMachine machine = new KeyValueMachine(this);
    private long lastIndex;

    @Override
    public void changed(long index, String key, @Nullable Content value) {
        changes.add(index + " " + key + (value == null ? " is gone" : "=" + value));
    }

    @Override
    public void replaced(long index) {
        changes.add(index + " all");
    }

    private ByteBuffer apply(long timeMillis, ByteBuffer command) {
        machine.validate(command.asReadOnlyBuffer());
        lastIndex++;
        return machine.apply(lastIndex, timeMillis, command.asReadOnlyBuffer());
    }

    /** Applies a command as people type it, and returns the result's text. */
    String type(long timeMillis, String command) {
        return Reply.decode(apply(timeMillis, Command.parse(command).encoded())).text();
    }

    String lease(long timeMillis, ByteBuffer command) {
        return Reply.decode(apply(timeMillis, command)).text();
    }

    StoreTransactionResult execute(long timeMillis, StoreTransaction transaction) {
        return StoreTransactionResult.decode(apply(timeMillis, transaction.encoded()));
    }

    StoreTransactionResult execute(StoreTransaction.Step... steps) {
        return execute(0, new StoreTransaction(List.of(), List.of(steps)));
    }

    /** Returns the keys with their values, as {@code key=value}. */
    List<String> content() {
        return list(machine, "", "", Listing.MAX_ITEMS).items().stream()
                .map(item -> item.key() + "=" + item.value())
                .toList();
    }

    byte[] snapshot() {
        Snapshot captured = machine.snapshot();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            captured.writeTo(out);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return out.toByteArray();
    }

    /** Returns another store with the state of a snapshot. */
    static TestStore restored(byte[] snapshot, long index) throws IOException {
        TestStore other = new TestStore();
        other.machine.restore(index, new ByteArrayInputStream(snapshot));
        other.lastIndex = index;
        return other;
    }

    static Listing list(KeyValueMachine machine, String prefix, String after, int limit) {
        Page page = Page.decode(machine.query(Query.scan(new Scan(prefix, after, limit, Set.of()))));
        return new Listing(
                page.items().stream()
                        .map(item -> new Listing.Item(item.key(), item.value().text(), item.version()))
                        .toList(),
                page.more());
    }
}
