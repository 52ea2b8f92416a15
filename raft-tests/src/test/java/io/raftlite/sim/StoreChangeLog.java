package io.raftlite.sim;

import io.raftlite.node.kv.ChangeListener;
import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.node.kv.LeaseCommand;
import io.raftlite.node.store.SimulatedStore;
import io.raftlite.node.store.SimulatedStore.Change;
import io.raftlite.protocol.Content;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What each command of one cluster has changed. The checker's own replica applies a command as soon as it is committed,
 * before any server does; from then on, every server must change the same keys at the same index.
 */
final class StoreChangeLog implements SimulatedStore.Listener {
    /** @param expired how many of the changes are keys that expired */
    private record CommandEffect(int expired, List<Change> changes) {}

    private final TreeMap<Long, CommandEffect> effects = new TreeMap<>();
    private final Consumer<Change> whenCommitted;
    private List<Change> changes = new ArrayList<>();

    private final KeyValueMachine model = new KeyValueMachine(new ChangeListener() {
        @Override
        public void changed(long index, String key, @Nullable Content value) {
            changes.add(new Change(index, key, Optional.ofNullable(value).map(Content::text)));
        }

        @Override
        public void replaced(long index) {}
    });

    StoreChangeLog() {
        this(change -> {});
    }

    /** @param whenCommitted is called once for every change, when it is committed */
    StoreChangeLog(Consumer<Change> whenCommitted) {
        this.whenCommitted = whenCommitted;
    }

    @Override
    public void applied(long index, long timeMillis, ByteBuffer command, List<Change> seen) {
        if (!effects.containsKey(index)) {
            add(index, timeMillis, command);
        }
        List<Change> right = effects.get(index).changes;
        SafetyChecker.require(
                seen.equals(right),
                "a command changes the same keys everywhere: at index " + index + " it was " + seen + ", and not "
                        + right);
    }

    private void add(long index, long timeMillis, ByteBuffer command) {
        changes = new ArrayList<>();
        // First apply an empty command at the same time: the keys that it changes have expired.
        var unusedResult = model.apply(index, timeMillis, LeaseCommand.renew(List.of()));
        int expired = changes.size();
        var unused = model.apply(index, timeMillis, command.duplicate());
        effects.put(index, new CommandEffect(expired, changes));
        changes.forEach(whenCommitted);
    }

    /** Returns the changes after one index and up to another. */
    List<Change> changes(long after, long last, Predicate<String> wanted) {
        List<Change> found = new ArrayList<>();
        for (CommandEffect effect : effects.subMap(after, false, last, true).values()) {
            effect.changes.stream().filter(change -> wanted.test(change.key())).forEach(found::add);
        }
        return found;
    }

    /** Returns the index of the last command, 0 without one. */
    long lastIndex() {
        return effects.isEmpty() ? 0 : effects.lastKey();
    }

    /** Returns how many keys have expired, by their lease or their own TTL. */
    long expired() {
        return effects.values().stream().mapToLong(CommandEffect::expired).sum();
    }
}
