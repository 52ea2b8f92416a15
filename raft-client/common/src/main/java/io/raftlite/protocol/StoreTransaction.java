package io.raftlite.protocol;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import okio.ByteString;

/**
 * Changes several keys in one command, if all conditions hold; else changes nothing. The result is a
 * {@link StoreTransactionResult}.
 *
 * <p>Conditions and reads see the store as it was before the command. The steps are then executed in order.
 *
 * <pre>
 *   u16  number of conditions; for each: text key, u8 test, then text value, or u16 n and n versions of 64 bits
 *   u16  number of steps; for each: u8 action, text key; for an action with a value also text value, u64 lease, u64 time to live
 * </pre>
 *
 * <p>These fields follow {@link BinaryFields#MAGIC} and the kind, in the log and in a client's batch. The kind is that of the {@linkplain #versionNeeded version that it needs}.
 */
public record StoreTransaction(List<Condition> conditions, List<Step> steps) {
    public static final byte KIND = 16;
    public static final byte EXTENDED_KIND = 22;
    public static final byte CHANGING_KIND = 23;

    /** The version of a store that has never risen. */
    public static final int BASE_VERSION = 3;

    /** The first version with binary values, and with any text as a key. */
    public static final int EXTENDED_VERSION = 4;

    /** The first version with {@link Action#CHANGE}, and with restores of keys that have a TTL. */
    public static final int TTL_KEEPING_VERSION = 5;

    /** The kind for each version, from {@link #BASE_VERSION} on. */
    private static final List<Byte> KINDS = List.of(KIND, EXTENDED_KIND, CHANGING_KIND);

    /** The shortest TTL: enough for a client to renew a lease during a change of leader. */
    public static final long MIN_TTL_MILLIS = 1_000;

    /** The longest TTL, a year. */
    public static final long MAX_TTL_MILLIS = 365L * 24 * 3_600 * 1_000;

    /** The maximum number of conditions and steps together. */
    public static final int MAX_PARTS = 1_000;

    /** The error beyond {@link #MAX_PARTS}. */
    public static final String TOO_MANY = "a transaction has at most " + MAX_PARTS + " conditions and steps";

    private static final int INDEX_DIGITS = 20;

    private static final int LONG_VALUE = 1 << 10;

    private static final Test[] TESTS = Test.values();
    private static final Action[] ACTIONS = Action.values();

    /** How a condition compares its key. */
    public enum Test {
        /** The key has this value. */
        VALUE('t'),
        /** The key has a value with this SHA-256 hash, which stands in for a long value. */
        DIGEST('h'),
        /** The key has one of these versions. A key without a value has the version 0. */
        VERSION('v'),
        /** The key has none of these versions. */
        OTHER_VERSION('o');

        private final char code;

        Test(char code) {
            this.code = code;
        }

        private boolean hasValue() {
            return this == VALUE || this == DIGEST;
        }
    }

    /** A condition for one key; {@code value} or {@code versions} matter, depending on the test. */
    public record Condition(String key, Test test, Content value, List<Long> versions) {
        public Condition {
            versions = List.copyOf(versions);
        }

        /**
         * Returns whether the condition holds for a key.
         *
         * @param found its value, if it has one
         * @param version its version, 0 without a value
         */
        public boolean holds(Optional<Content> found, long version) {
            return switch (test) {
                case VALUE -> found.filter(value::equals).isPresent();
                case DIGEST ->
                    found.map(Condition::digest).filter(value::equals).isPresent();
                case VERSION -> versions.contains(version);
                case OTHER_VERSION -> !versions.contains(version);
            };
        }

        /** Returns a condition with the same meaning whose size does not depend on the value's. */
        public Condition shortened() {
            return test == Test.VALUE && value.length() > LONG_VALUE
                    ? new Condition(key, Test.DIGEST, digest(value), List.of())
                    : this;
        }

        private static Content digest(Content value) {
            return Content.of(ByteString.of(value.bytes()).sha256().hex());
        }

        /** The key has this value. */
        public static Condition ofValue(String key, String value) {
            return ofValue(key, Content.of(value));
        }

        public static Condition ofValue(String key, Content value) {
            return new Condition(key, Test.VALUE, value, List.of());
        }

        /** The key was last changed by the command with this index; with 0, it has no value. */
        public static Condition ofVersion(String key, long version) {
            return new Condition(key, Test.VERSION, Content.EMPTY, List.of(version));
        }
    }

    /** What a step does. Each action names the first version of the store that has it. */
    public enum Action {
        SET('s', BASE_VERSION),
        DELETE('d', BASE_VERSION),
        /** Reads a text. If the value is binary, the transaction changes nothing. */
        GET('g', BASE_VERSION),
        /** Sets a new key, whose name is the given prefix and the index of the command. */
        APPEND('a', BASE_VERSION),
        /** Reads any value. */
        GET_BYTES('b', EXTENDED_VERSION),
        /** Removes all keys that begin with the given one, which may be empty. */
        DELETE_PREFIX('p', EXTENDED_VERSION),
        /** Sets the value of a key, which keeps its TTL or lease. */
        CHANGE('c', TTL_KEEPING_VERSION);

        private final char code;
        private final int firstVersion;

        Action(char code, int firstVersion) {
            this.code = code;
            this.firstVersion = firstVersion;
        }

        public boolean isRead() {
            return this == GET || this == GET_BYTES;
        }

        public boolean hasValue() {
            return this == SET || this == APPEND || this == CHANGE;
        }
    }

    /**
     * One read or write of a transaction.
     *
     * @param lease the lease to which the key belongs; 0 for none
     * @param ttlMillis the TTL of the key; 0 for none
     */
    public record Step(Action action, String key, Content value, long lease, long ttlMillis) {
        public Step(Action action, String key, String value, long lease, long ttlMillis) {
            this(action, key, Content.of(value), lease, ttlMillis);
        }

        /** Creates a step without a value. */
        public static Step of(Action action, String key) {
            return new Step(action, key, Content.EMPTY, 0, 0);
        }

        /** Sets a key that does not expire. */
        public static Step set(String key, String value) {
            return new Step(Action.SET, key, value, 0, 0);
        }

        public static Step delete(String key) {
            return of(Action.DELETE, key);
        }

        public static Step get(String key) {
            return of(Action.GET, key);
        }

        public boolean hasValue() {
            return action.hasValue();
        }

        private boolean writes(String other) {
            return switch (action) {
                case SET, CHANGE, DELETE -> other.equals(key);
                case DELETE_PREFIX -> other.startsWith(key);
                case GET, GET_BYTES, APPEND -> false;
            };
        }

        public int versionNeeded() {
            return Math.max(action.firstVersion, versionNeededBy(key, value));
        }
    }

    public StoreTransaction {
        conditions = List.copyOf(conditions);
        steps = List.copyOf(steps);
    }

    /**
     * Returns the name of the key that a step with {@link Action#APPEND} sets at {@code index}. The index has leading
     * zeros, so that names sort like numbers.
     */
    public static String appendedKey(String prefix, long index) {
        String digits = Long.toString(index);
        return prefix + "0".repeat(INDEX_DIGITS - digits.length()) + digits;
    }

    /** Returns whether a key has the form of {@link #appendedKey} with this prefix. */
    public static boolean isAppended(String key, String prefix) {
        boolean isNumbered = key.length() == prefix.length() + INDEX_DIGITS && key.startsWith(prefix);
        for (int i = prefix.length(); isNumbered && i < key.length(); i++) {
            isNumbered = key.charAt(i) >= '0' && key.charAt(i) <= '9';
        }
        return isNumbered;
    }

    /** Returns the first version of the store that has all its actions, keys and values. */
    public int versionNeeded() {
        int version = BASE_VERSION;
        for (Step step : steps) {
            version = Math.max(version, step.versionNeeded());
        }
        for (Condition condition : conditions) {
            version = Math.max(version, versionNeededBy(condition.key, condition.value));
        }
        return version;
    }

    private static int versionNeededBy(String key, Content value) {
        return value.isBinary() || !isTextCommandKey(key) ? EXTENDED_VERSION : BASE_VERSION;
    }

    /** Returns whether {@link #readingBytes} needs no higher version than this transaction. */
    public boolean mayReadBytes() {
        return versionNeeded() >= Action.GET_BYTES.firstVersion;
    }

    public boolean isReadOnly() {
        return reads() == steps.size();
    }

    /** Returns whether it counts against {@link CommandFrames#MAX_READING_WRITES}. */
    public boolean isReadingWrite() {
        return reads() > 0 && !isReadOnly();
    }

    /** Returns the number of steps that read. */
    public int reads() {
        int count = 0;
        for (Step step : steps) {
            count += step.action.isRead() ? 1 : 0;
        }
        return count;
    }

    /** Returns this transaction with reads that take binary values too. */
    public StoreTransaction readingBytes() {
        return new StoreTransaction(
                conditions,
                steps.stream()
                        .map(step -> step.action == Action.GET ? Step.of(Action.GET_BYTES, step.key) : step)
                        .toList());
    }

    /** Returns the bytes for the log. */
    public ByteBuffer encoded() {
        return BinaryFields.of(KINDS.get(versionNeeded() - BASE_VERSION), out -> {
            out.writeShort(conditions.size());
            for (Condition condition : conditions) {
                write(condition, out);
            }
            out.writeShort(steps.size());
            for (Step step : steps) {
                write(step, out);
            }
        });
    }

    private static void write(Condition condition, DataOutputStream out) throws IOException {
        BinaryFields.writeText(condition.key, out);
        out.writeByte(condition.test.code);
        if (condition.test.hasValue()) {
            BinaryFields.writeContent(condition.value, out);
            return;
        }
        out.writeShort(condition.versions.size());
        for (long version : condition.versions) {
            out.writeLong(version);
        }
    }

    private static void write(Step step, DataOutputStream out) throws IOException {
        out.writeByte(step.action.code);
        BinaryFields.writeText(step.key, out);
        if (step.hasValue()) {
            BinaryFields.writeContent(step.value, out);
            out.writeLong(step.lease);
            out.writeLong(step.ttlMillis);
        }
    }

    /**
     * Decodes the result of {@link #encoded}.
     *
     * @throws IllegalArgumentException if it is damaged, or a part of it is not allowed
     */
    public static StoreTransaction decode(ByteBuffer command) {
        ByteBuffer in = command.duplicate();
        try {
            byte kind = in.getInt() == BinaryFields.MAGIC ? in.get() : 0;
            if (!KINDS.contains(kind)) {
                throw new IllegalArgumentException("the command is no transaction");
            }
            List<Condition> conditions = new ArrayList<>();
            for (int left = readCount(in, MAX_PARTS); left > 0; left--) {
                conditions.add(readCondition(in));
            }
            List<Step> steps = new ArrayList<>();
            for (int left = readCount(in, MAX_PARTS - conditions.size()); left > 0; left--) {
                steps.add(readStep(in));
            }
            BinaryFields.requireEnd(in);
            StoreTransaction transaction = new StoreTransaction(conditions, steps);
            transaction.requireValid();
            if (transaction.versionNeeded() > BASE_VERSION + KINDS.indexOf(kind)) {
                throw new IllegalArgumentException(
                        "the transaction has a key, value or step that its kind does not allow");
            }
            return transaction;
        } catch (BufferUnderflowException damaged) {
            throw new IllegalArgumentException("the transaction is damaged", damaged);
        }
    }

    private static int readCount(ByteBuffer in, int max) {
        int count = Short.toUnsignedInt(in.getShort());
        if (count > max) {
            throw new IllegalArgumentException(TOO_MANY);
        }
        return count;
    }

    private static Condition readCondition(ByteBuffer in) {
        String key = BinaryFields.readText(in);
        Test test = readTest(in);
        if (test.hasValue()) {
            return new Condition(key, test, BinaryFields.readContent(in), List.of());
        }
        List<Long> versions = new ArrayList<>();
        for (int left = Short.toUnsignedInt(in.getShort()); left > 0; left--) {
            versions.add(in.getLong());
        }
        return new Condition(key, test, Content.EMPTY, versions);
    }

    private static Step readStep(ByteBuffer in) {
        Action action = readAction(in);
        String key = BinaryFields.readText(in);
        return action.hasValue()
                ? new Step(action, key, BinaryFields.readContent(in), in.getLong(), in.getLong())
                : Step.of(action, key);
    }

    public static Test readTest(ByteBuffer in) {
        return of(in.get(), TESTS, known -> known.code);
    }

    public static Action readAction(ByteBuffer in) {
        return of(in.get(), ACTIONS, known -> known.code);
    }

    /** Returns the constant with this code. */
    static <T> T of(byte code, T[] all, ToIntFunction<T> codes) {
        for (T one : all) {
            if (codes.applyAsInt(one) == code) {
                return one;
            }
        }
        throw new IllegalArgumentException("the transaction has the unknown code " + code);
    }

    /**
     * Checks the limits, keys, leases and TTLs.
     *
     * @throws IllegalArgumentException with the reason
     */
    public void requireValid() {
        if (conditions.size() + steps.size() > MAX_PARTS) {
            throw new IllegalArgumentException(TOO_MANY);
        }
        conditions.forEach(condition -> requireKey(condition.key));
        Set<String> appended = new HashSet<>();
        for (Step step : steps) {
            if (step.action != Action.DELETE_PREFIX) {
                requireKey(step.key);
            }
            if (step.action == Action.APPEND && !appended.add(step.key)) {
                throw new IllegalArgumentException(
                        "a transaction can append one key to '" + step.key + "', because its index is the name");
            }
            if (step.lease != 0 && step.ttlMillis != 0) {
                throw new IllegalArgumentException(
                        "the key '" + step.key + "' has a lease and a time to live; give it one of them");
            }
            if (step.lease < 0) {
                throw new IllegalArgumentException("no lease has the id " + step.lease);
            }
            if (step.ttlMillis != 0) {
                requireTimeToLive(step.ttlMillis);
            }
        }
    }

    /**
     * Refuses a read after a write of its key, because it would return the old value. The log of an older release may have one, so
     * {@link #decode} accepts it.
     *
     * @throws IllegalArgumentException with the reason
     */
    public void requireReadsBeforeWrites() {
        for (int i = 0; i < steps.size(); i++) {
            String key = steps.get(i).key;
            if (steps.get(i).action.isRead() && steps.subList(0, i).stream().anyMatch(step -> step.writes(key))) {
                throw new IllegalArgumentException(
                        "the get of '" + key + "' follows a write of that key, but would return the"
                                + " old value; put it before the write, or read the key afterwards");
            }
        }
    }

    /** Returns whether text commands, such as {@code SET k=v}, take this key too. */
    public static boolean isTextCommandKey(String key) {
        for (int i = 0; i < key.length(); i++) {
            char next = key.charAt(i);
            if (next == '=' || ((next <= ' ' || next > '~') && Character.isWhitespace(next))) {
                return false;
            }
        }
        return !key.isEmpty();
    }

    /**
     * Validates a TTL, and returns it.
     *
     * @throws IllegalArgumentException unless it is in the allowed range
     */
    public static long requireTimeToLive(long millis) {
        if (millis < MIN_TTL_MILLIS || millis > MAX_TTL_MILLIS) {
            throw new IllegalArgumentException("a time to live is between 1s and 365d, not " + millis + "ms");
        }
        return millis;
    }

    /**
     * Validates a key, and returns it.
     *
     * @throws IllegalArgumentException if it is empty
     */
    public static String requireKey(String key) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("a key cannot be empty");
        }
        return key;
    }

    /** Returns whether the transaction may increase the memory of the store. */
    public boolean mayGrow() {
        return steps.stream().anyMatch(Step::hasValue);
    }
}
