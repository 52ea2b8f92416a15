package io.raftlite.client.cli;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.raftlite.client.RaftClientException.InvalidCommand;
import io.raftlite.client.Transaction;
import io.raftlite.client.TransactionResult;
import io.raftlite.client.TransactionResult.KeyState;
import io.raftlite.client.text.Json;
import io.raftlite.client.text.Keys;
import io.raftlite.common.Durations;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and submits the file of {@code submit --txn}, with one condition or step per line:
 *
 * <pre>
 *   # ann pays ten to bob
 *   if ann = 100
 *   if bob is absent
 *   if rate has version 17
 *   set ann = 90
 *   set bob = 10
 *   for 5m set receipt = "  with blanks around  "
 *   set "full name" = Ann Lee
 *   set logo base64 iVBORw==
 *   delete cart
 *   delete prefix cart/
 *   get rate
 * </pre>
 *
 * <p>White space around a value is not part of it. A value in quotes is read as in JSON, and so is a key that needs them.
 */
final class TransactionText {
    private static final String KEY = "(?<key>\"(?:[^\"\\\\]++|\\\\.)++\"|[^\\s=]+)";
    private static final String VALUE = "(\\s*=\\s*(?<value>.*)|\\s+base64\\s+(?<base64>\\S+))";
    private static final int FLAGS = Pattern.CASE_INSENSITIVE | Pattern.DOTALL | Pattern.UNICODE_CHARACTER_CLASS;

    private static final Pattern IF_VALUE = Pattern.compile("if\\s+" + KEY + VALUE, FLAGS);
    private static final Pattern IF_ABSENT = Pattern.compile("if\\s+" + KEY + "\\s+is\\s+absent", FLAGS);
    private static final Pattern IF_VERSION =
            Pattern.compile("if\\s+" + KEY + "\\s+has\\s+version\\s+(?<version>\\d{1,18})", FLAGS);
    private static final Pattern SET = Pattern.compile("(for\\s+(?<ttl>\\S+)\\s+)?set\\s+" + KEY + VALUE, FLAGS);
    private static final Pattern DELETE = Pattern.compile("(delete|del)\\s+" + KEY, FLAGS);
    private static final Pattern DELETE_PREFIX = Pattern.compile("(delete|del)\\s+prefix\\s+" + KEY, FLAGS);
    private static final Pattern GET = Pattern.compile("get\\s+" + KEY, FLAGS);

    /** Leading and trailing white space, including no-break spaces. */
    private static final Pattern BLANKS_AROUND =
            Pattern.compile("^%1$s+|(?<!%1$s)%1$s++\\z".formatted("[\\p{javaWhitespace}\\p{Z}]"));

    /** A binary value is printed too, because the transaction may have been done. Its line has no {@code =} after the key. */
    private static final KeyLines LINES = new KeyLines(true);

    private final Transaction transaction;
    /** The indexes of the steps that read a key. */
    private final List<Integer> reads = new ArrayList<>();

    private int steps;

    private TransactionText(Transaction transaction) {
        this.transaction = transaction;
    }

    /**
     * Adds the lines to a transaction.
     *
     * @throws UsageException if a line is wrong, or there is no step
     */
    static TransactionText read(TextInput lines, Transaction transaction) throws IOException {
        TransactionText text = new TransactionText(transaction);
        for (Optional<String> line = lines.line(); line.isPresent(); line = lines.line()) {
            String part = BLANKS_AROUND.matcher(line.get()).replaceAll("");
            if (!part.isEmpty() && !part.startsWith("#")) {
                text.add(part, lines.lines());
            }
        }
        if (text.steps == 0) {
            throw new UsageException("the transaction has no step", "add a line like: set x = 100");
        }
        return text;
    }

    private void add(String line, int number) {
        try {
            if (!addCondition(line) && !addStep(line)) {
                throw new UsageException(
                        "line " + number + " is neither a condition nor a step: " + line,
                        "write it like: if x = 1, if x is absent, if x has version 17, set x = 2, for 10s set x = 2,"
                                + " delete x, delete prefix x/, get x");
            }
        } catch (InvalidCommand | IllegalArgumentException wrong) {
            throw new UsageException("line " + number + ": " + wrong.getMessage(), "correct the line");
        }
    }

    private boolean addCondition(String line) {
        Matcher absent = IF_ABSENT.matcher(line);
        Matcher version = IF_VERSION.matcher(line);
        Matcher value = IF_VALUE.matcher(line);
        if (absent.matches()) {
            transaction.ifAbsent(key(absent));
        } else if (version.matches()) {
            transaction.ifVersion(key(version), Long.parseLong(version.group("version")));
        } else if (value.matches()) {
            transaction.ifBytes(key(value), value(value));
        } else {
            return false;
        }
        return true;
    }

    private boolean addStep(String line) {
        Matcher set = SET.matcher(line);
        Matcher delete = DELETE.matcher(line);
        Matcher prefix = DELETE_PREFIX.matcher(line);
        Matcher get = GET.matcher(line);
        if (set.matches() && set.group("ttl") != null) {
            transaction.setBytes(key(set), value(set), Durations.parsePositive(set.group("ttl")));
        } else if (set.matches()) {
            transaction.setBytes(key(set), value(set));
        } else if (delete.matches()) {
            transaction.delete(key(delete));
        } else if (prefix.matches()) {
            transaction.deletePrefix(key(prefix));
        } else if (get.matches()) {
            transaction.get(key(get));
            reads.add(steps);
        } else {
            return false;
        }
        steps++;
        return true;
    }

    /** A key of one word without {@code =} keeps its quotes, because they are part of such a key. */
    private static String key(Matcher line) {
        String key = line.group("key");
        try {
            String inside = key.startsWith("\"") ? text(key) : key;
            return Keys.isPlain(inside) || inside.isEmpty() ? key : inside;
        } catch (IllegalArgumentException notQuoted) {
            return key;
        }
    }

    private static byte[] value(Matcher line) {
        if (line.group("base64") != null) {
            return Base64.getDecoder().decode(line.group("base64"));
        }
        String text = text(line.group("value"));
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw new IllegalArgumentException("the value has half a surrogate pair, which is not a character");
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(String text) {
        if (text.startsWith("=")) {
            throw new IllegalArgumentException(
                    "the value '" + text + "' begins with =; write one = only, or the value in quotes");
        }
        if (!text.startsWith("\"")) {
            return text;
        }
        try {
            if (text.length() > 1
                    && text.endsWith("\"")
                    && JsonParser.parseString(text) instanceof JsonPrimitive quoted
                    && quoted.isString()) {
                return quoted.getAsString();
            }
        } catch (JsonParseException unreadable) {
            throw new IllegalArgumentException("the value " + text + " is no text in quotes", unreadable);
        }
        throw new IllegalArgumentException("the value " + text + " is no text in quotes");
    }

    /**
     * Submits the transaction, and returns the exit code. Prints what was read, or {@code OK}; or else {@code NO}, and
     * the current values of the keys whose conditions failed. A key without a value has no {@code =}.
     */
    int submit(CommandContext context) {
        TransactionResult result = CommandContext.await(transaction.submit());
        List<KeyState> shown =
                result.isDone() ? reads.stream().map(result.results()::get).toList() : result.failed();
        if (context.isJson()) {
            context.print(json(result, shown).toString());
        } else {
            if (!result.isDone() || shown.isEmpty()) {
                context.print(result.isDone() ? "OK" : "NO");
            }
            LineBreakNote lineBreaks = new LineBreakNote(context, "-o json");
            shown.forEach(key -> context.printLine(lineBreaks.check(key.key(), LINES.line(key.key(), key.bytes()))));
        }
        return result.isDone() ? ExitCode.DONE : ExitCode.NEGATIVE_RESULT;
    }

    private static JsonObject json(TransactionResult result, List<KeyState> shown) {
        JsonArray keys = new JsonArray();
        for (KeyState key : shown) {
            JsonObject one = key.bytes().isPresent() ? LINES.json(key.key(), key.bytes()) : Json.of("key", key.key());
            one.addProperty("version", key.version());
            keys.add(one);
        }
        JsonObject json = new JsonObject();
        json.addProperty("success", result.isDone());
        json.addProperty("index", result.index());
        json.add(result.isDone() ? "read" : "failed", keys);
        return json;
    }
}
