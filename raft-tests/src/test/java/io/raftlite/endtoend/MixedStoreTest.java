package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.node.kv.LeaseCommand;
import io.raftlite.node.kv.Query;
import io.raftlite.node.kv.StoreReplacement;
import io.raftlite.protocol.Scan;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import io.raftlite.replica.ApplyContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Gives random commands to the store of this release and to that of the earlier one. {@code -Draft.first=N} sets the seed. */
@Tag("mixed")
class MixedStoreTest {
    private static final long SEED = Long.getLong("raft.first", 1);
    private static final int COMMANDS = Integer.getInteger("raft.commands", 10_000);

    private static final List<String> PARTS = List.of("a", "b", "app/", "é", "語", "\uE000", "\uFFFD", "\uD83D\uDE00");
    private static final List<String> VALUES = List.of("", "7", "１２", "-", "é", "語", "a=b c\n", "\uD83D\uDE00");

    private final Random random = new Random(SEED);

    /** The store of one release. Only reflection reaches the classes of the earlier one. */
    private record Store(Object machine) {
        static Store of(ClassLoader loader) throws ReflectiveOperationException {
            return new Store(loader.loadClass(KeyValueMachine.class.getName())
                    .getConstructor()
                    .newInstance());
        }

        /** Returns the result of a method, or the message of its exception. */
        private static Object call(Class<?> type, Object target, String name, Object... arguments)
                throws IllegalAccessException {
            Method method = Stream.of(type.getMethods())
                    .filter(each -> each.getName().equals(name) && each.getParameterCount() == arguments.length)
                    .filter(each -> target == null
                            || Stream.of(each.getParameterTypes())
                                    .noneMatch(parameter ->
                                            parameter.getSimpleName().equals("ApplyContext")))
                    .findFirst()
                    .orElseThrow();
            method.setAccessible(true);
            try {
                return method.invoke(target, arguments);
            } catch (InvocationTargetException refused) {
                return String.valueOf(refused.getCause());
            }
        }

        Object call(String name, Object... arguments) throws IllegalAccessException {
            return call(machine.getClass(), machine, name, arguments);
        }

        byte[] snapshot() throws IllegalAccessException {
            Object state = call("snapshot");
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            call(state.getClass(), state, "writeTo", out);
            call(state.getClass(), state, "release");
            return out.toByteArray();
        }

        /** Returns an {@link ApplyContext} of this store's release. */
        private Object entry(long index, int version) throws ReflectiveOperationException {
            return load(ApplyContext.class)
                    .getConstructor(long.class, long.class, int.class)
                    .newInstance(index, index, version);
        }

        private Class<?> load(Class<?> type) throws ClassNotFoundException {
            return machine.getClass().getClassLoader().loadClass(type.getName());
        }

        Object identity(long index, int version, ByteBuffer command) throws ReflectiveOperationException {
            return machine.getClass()
                    .getMethod("identity", load(ApplyContext.class), ByteBuffer.class)
                    .invoke(machine, entry(index, version), command.duplicate());
        }

        /** Restores a backup with its keys that have a TTL. */
        Object replace(long index, long maxBytes, byte[] backup) throws ReflectiveOperationException {
            Supplier<InputStream> content = () ->
                    StoreReplacement.content(false, maxBytes, OptionalLong.of(0), new ByteArrayInputStream(backup));
            LongConsumer accepted = _ -> {};
            return call(load(StoreReplacement.class), null, "apply", content, entry(index, 5), machine, accepted);
        }
    }

    @Test
    void results_identities_snapshots_and_the_limit_of_a_restore_are_those_of_the_earlier_release() throws Exception {
        System.out.println("seed " + SEED);
        URL[] jar = {EarlierVersion.build(ReleaseCommit.LAST).nodeJar().toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(jar, ClassLoader.getPlatformClassLoader())) {
            Store earlier = Store.of(loader);
            Store current = Store.of(getClass().getClassLoader());
            byte[] backup = earlier.snapshot();
            for (long index = 1; index <= COMMANDS; index++) {
                ByteBuffer command = command();
                assertThat(current.call("apply", index, index, command.duplicate()))
                        .as("command %d", index)
                        .isEqualTo(earlier.call("apply", index, index, command.duplicate()));
                for (int version = 3; version <= 5; version++) {
                    assertThat(current.identity(index, version, command))
                            .as("identity %d at version %d", index, version)
                            .isEqualTo(earlier.identity(index, version, command));
                }
                ByteBuffer query =
                        random.nextInt(4) > 0 ? Query.get(key()) : Query.scan(new Scan(part(), key(), 5, Set.of()));
                assertThat(current.call("query", query.duplicate())).isEqualTo(earlier.call("query", query));
                if (index % 1_000 == 0) {
                    byte[] snapshot = earlier.snapshot();
                    assertThat(current.snapshot()).as("snapshot %d", index).isEqualTo(snapshot);
                    current.call("restore", index, new ByteArrayInputStream(snapshot));
                    assertSameLimit(loader, backup, snapshot);
                    backup = snapshot;
                }
            }
        }
    }

    /** Finds the least limit with which the earlier release restores a backup beside the leases, and tries it and the one below. */
    private static void assertSameLimit(ClassLoader loader, byte[] backup, byte[] snapshot)
            throws ReflectiveOperationException {
        Store earlier = Store.of(loader);
        Store current = Store.of(MixedStoreTest.class.getClassLoader());
        byte[] empty = current.snapshot();
        earlier.call("restore", 1L, new ByteArrayInputStream(snapshot));
        earlier.replace(2, Long.MAX_VALUE, backup);
        long needed = (Long) earlier.call("heldBytes");
        for (Store store : List.of(earlier, current)) {
            store.call("restore", 1L, new ByteArrayInputStream(snapshot));
            // A backup always fits if the store takes more before.
            store.replace(2, 0, empty);
        }
        for (long limit = needed - 1; limit <= needed; limit++) {
            assertThat(current.replace(3, limit, backup)).isEqualTo(earlier.replace(3, limit, backup));
            assertThat(current.snapshot()).isEqualTo(earlier.snapshot());
        }
    }

    private ByteBuffer command() {
        return switch (random.nextInt(14)) {
            case 0 -> text("DEL " + key() + " " + key());
            case 1 -> text("INCR " + key());
            case 2 -> text("CAS " + key() + " 7 語");
            case 3 -> ByteBuffer.wrap(("SET a=\u00FF" + part()).getBytes(StandardCharsets.ISO_8859_1));
            case 4 -> random.nextInt(4) > 0 ? LeaseCommand.open(lease(), 1_000) : LeaseCommand.end(lease());
            case 5, 6 -> transaction().encoded();
            case 7 -> conditionalChange().encoded();
            case 8 -> text("GET " + key());
            default -> text("SET " + key() + "=" + value());
        };
    }

    private StoreTransaction transaction() {
        List<Condition> conditions = random.nextInt(4) > 0 ? List.of() : List.of(Condition.ofValue(key(), "7"));
        boolean isLeased = random.nextBoolean();
        Step expiring = new Step(
                random.nextBoolean() ? Action.SET : Action.APPEND,
                key(),
                value(),
                isLeased ? lease() : 0,
                isLeased ? 0 : 1_000);
        return new StoreTransaction(conditions, List.of(Step.get(key()), expiring, Step.delete(key())));
    }

    private StoreTransaction conditionalChange() {
        String key = key();
        Condition condition =
                random.nextBoolean() ? Condition.ofValue(key, "7") : Condition.ofVersion(key, random.nextInt(2));
        Step set = new Step(Action.SET, key, value(), random.nextBoolean() ? lease() : 0, 0);
        List<Step> steps = List.of(set, Step.delete(key), new Step(Action.CHANGE, key, value(), 0, 0));
        return new StoreTransaction(List.of(condition), List.of(steps.get(random.nextInt(steps.size()))));
    }

    private long lease() {
        return random.nextLong(1, 101);
    }

    private String key() {
        StringBuilder key = new StringBuilder();
        for (int parts = 1 + random.nextInt(4); parts > 0; parts--) {
            key.append(part());
        }
        return key.toString();
    }

    private String part() {
        return PARTS.get(random.nextInt(PARTS.size()));
    }

    private String value() {
        String value = VALUES.get(random.nextInt(VALUES.size()));
        return random.nextBoolean() ? value : "x".repeat(random.nextInt(40)) + value.repeat(random.nextInt(20));
    }

    private static ByteBuffer text(String command) {
        return StandardCharsets.UTF_8.encode(command);
    }
}
