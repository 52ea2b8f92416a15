package io.raftlite.node.kv;

import io.raftlite.protocol.StoreTransaction;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One command of the key-value store, as people type it.
 *
 * <p>{@code SET k=v} (or {@code UPDATE}), {@code GET k}, {@code DEL k …}, {@code CAS k old new}, {@code INCR k [n]},
 * with the verb in any letter case. A key is one word without {@code =}; the value of SET is the rest of the text,
 * unchanged. Any other text is opaque: it is replicated, and changes nothing in the store.
 */
public final class Command {
    private static final ByteBuffer PLAIN_SET = StandardCharsets.US_ASCII.encode("SET ");

    /** Where the key of a {@link #plainSetting} begins. */
    static final int PLAIN_SET_BYTES = PLAIN_SET.remaining();

    /** How far the check for a no-break space searches for the verb. */
    private static final int MAX_VERB_BYTES = 64;

    private static final Pattern FIRST_WORD =
            Pattern.compile("[\\s\\h\\u200b\\ufeff]*+(\\p{Alpha}{3,6})[\\s\\h\\u200b\\ufeff]");

    /** The command as it was typed; null for a plain {@code SET k=v}, whose text follows from the arguments. */
    private final @Nullable String text;

    private final Optional<CommandVerb> verb;
    private final List<String> arguments;

    private Command(@Nullable String text, Optional<CommandVerb> verb, List<String> arguments) {
        this.text = text;
        this.verb = verb;
        this.arguments = arguments;
    }

    /**
     * Parses a command.
     *
     * @throws IllegalArgumentException with the usage, if the verb is known but the rest is invalid
     */
    public static Command parse(String text) {
        int start = skip(text, 0, true);
        int end = skip(text, start, false);
        Optional<CommandVerb> verb = CommandVerb.of(text.substring(start, end));
        return new Command(text, verb, verb.isEmpty() ? List.of() : arguments(verb.get(), text, end));
    }

    /** Skips white space, or everything but white space, from {@code start} on, and returns the next position. */
    private static int skip(String text, int start, boolean whitespace) {
        int position = start;
        while (position < text.length() && Character.isWhitespace(text.charAt(position)) == whitespace) {
            position++;
        }
        return position;
    }

    private static List<String> arguments(CommandVerb verb, String text, int start) {
        if (verb == CommandVerb.SET) {
            int equals = requireSetting(text, start);
            return List.of(text.substring(start, equals).strip(), text.substring(equals + 1));
        }
        List<String> words = new Words(text, start);
        switch (verb) {
            case GET -> require(words.size() == 1, verb);
            case DEL -> require(!words.isEmpty(), verb);
            case CAS -> require(words.size() == 3, verb);
            default -> {
                require(words.size() == 1 || words.size() == 2, verb);
                if (words.size() == 2) {
                    require(number(words.get(1)).isPresent(), verb);
                }
            }
        }
        int keys = verb == CommandVerb.DEL ? words.size() : 1;
        words.subList(0, keys).forEach(key -> require(isKey(key), verb));
        return words;
    }

    /** Returns the position of the {@code =} after the key of a SET. */
    private static int requireSetting(String text, int start) {
        int equals = text.indexOf('=', start);
        int key = skip(text, start, true);
        int keyEnd = Math.min(skip(text, key, false), equals);
        require(key < keyEnd && skip(text, keyEnd, true) >= equals, CommandVerb.SET);
        return equals;
    }

    /** Returns whether text commands take a key: it is one word without {@code =}. */
    static boolean isKey(String key) {
        return StoreTransaction.isTextCommandKey(key);
    }

    private static void require(boolean fits, CommandVerb verb) {
        if (!fits) {
            throw new IllegalArgumentException("usage: " + verb.usage());
        }
    }

    /** Parses a whole number in the range of {@code long}. */
    static Optional<Long> number(String text) {
        try {
            return Optional.of(Long.valueOf(text));
        } catch (NumberFormatException none) {
            return Optional.empty();
        }
    }

    /**
     * Parses a command from its bytes in the log; bytes that are not text are opaque.
     *
     * @throws IllegalArgumentException as {@link #parse}
     */
    public static Command decode(ByteBuffer bytes) {
        try {
            return parse(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(bytes.duplicate())
                    .toString());
        } catch (CharacterCodingException notText) {
            return new Command("", Optional.empty(), List.of());
        }
    }

    /**
     * Returns the position of the {@code =} if the bytes begin with {@code SET k=} in capitals, ASCII and one space, as
     * most commands do; else -1. Everything after it is the value.
     */
    static int plainSetting(ByteBuffer bytes) {
        if (PLAIN_SET.mismatch(bytes) != PLAIN_SET.remaining()) {
            return -1;
        }
        int key = bytes.position() + PLAIN_SET.remaining();
        for (int position = key; position < bytes.limit(); position++) {
            byte letter = bytes.get(position);
            if (letter == '=') {
                return position == key ? -1 : position;
            }
            // Leave white space and non-ASCII bytes, which are negative, to the full parser.
            if (letter <= ' ') {
                return -1;
            }
        }
        return -1;
    }

    /**
     * Validates a command without decoding a plain SET.
     *
     * @throws IllegalArgumentException as {@link #parse}
     */
    static void validate(ByteBuffer bytes) {
        if (plainSetting(bytes) < 0) {
            decode(bytes);
        }
    }

    /**
     * Refuses a text that only looks like a command, because a no-break space is beside its verb. Such a text is opaque
     * in the logs of earlier releases, so {@link #parse} must not change.
     */
    static void requirePlainSpaces(ByteBuffer bytes) {
        if (plainSetting(bytes) >= 0) {
            return;
        }
        ByteBuffer start = bytes.slice(bytes.position(), Math.min(bytes.remaining(), MAX_VERB_BYTES));
        Matcher first = FIRST_WORD.matcher(StandardCharsets.UTF_8.decode(start));
        if (first.lookingAt()
                && CommandVerb.of(first.group(1)).isPresent()
                && !first.group().strip().equals(first.group(1))) {
            throw new IllegalArgumentException("there is a no-break space or an invisible character beside "
                    + first.group(1) + "; type the command with plain spaces");
        }
    }

    /**
     * Returns whether a command may be a query, from its first letter only, so that most commands need not be parsed.
     * Only a plain {@code g} begins {@code GET}; beyond ASCII, any character may be white space.
     */
    public static boolean mayBeQuery(ByteBuffer bytes) {
        for (int i = bytes.position(); i < bytes.limit(); i++) {
            byte letter = bytes.get(i);
            if (letter < 0 || !Character.isWhitespace(letter)) {
                return letter < 0 || letter == 'g' || letter == 'G';
            }
        }
        return false;
    }

    /** Creates a SET command; unlike the text {@code SET k=v} it is unambiguous for every value. */
    public static Command set(String key, String value) {
        require(isKey(key), CommandVerb.SET);
        return setting(key, value);
    }

    private static Command setting(String key, String value) {
        return new Command(null, Optional.of(CommandVerb.SET), List.of(key, value));
    }

    /** Returns whether the command changes nothing, so that it is served by a read and not written to the log. */
    public boolean isQuery() {
        return verb.isPresent() && verb.get() == CommandVerb.GET;
    }

    /** Returns the keys that the command may change. */
    public List<String> changed() {
        return isQuery() ? List.of() : keys();
    }

    /** Returns the keys in the command; none if it has no effect on the store. */
    public List<String> keys() {
        if (verb.isEmpty()) {
            return List.of();
        }
        return verb.get() == CommandVerb.DEL ? arguments : arguments.subList(0, 1);
    }

    public String text() {
        return text == null ? "SET " + argument(0) + "=" + argument(1) : text;
    }

    /** Returns the bytes for the log. */
    public ByteBuffer encoded() {
        return ByteBuffer.wrap(text().getBytes(StandardCharsets.UTF_8)).asReadOnlyBuffer();
    }

    Optional<CommandVerb> verb() {
        return verb;
    }

    String argument(int position) {
        return arguments.get(position);
    }

    List<String> arguments() {
        return arguments;
    }
}
