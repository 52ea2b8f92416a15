package io.raftlite.client.imports;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import io.raftlite.client.admin.BadPathException;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.ExportWriter;
import io.raftlite.protocol.StoreTransaction;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the keys of a file to import, one at a time. Its fields show where an entry is from, and so whether it has base64:
 *
 * <pre>
 *   {"key":"a","value":"1"}                                                 see ExportWriter
 *   {"header":{…},"kvs":[{"key":"YQ==","mod_revision":2,"value":"MQ=="}]}   etcdctl get -w json
 *   [{"key":"a","flags":0,"value":"MQ=="}]                                  consul kv export
 * </pre>
 */
final class ImportReader {
    static final String FORMATS = "give the output of raft-client export --prefix P, of etcdctl get --prefix P -w json,"
            + " or of consul kv export";

    private static final String AGAIN = "export the keys again";
    private static final String AGAIN_OR_PART =
            AGAIN + "; to import only a part, remove the first and the last line: grep '^{\"key\"' FILE";

    private static final String TEXT_OR_BASE64 =
            "if the values are base64, add \"flags\":0 to each entry; if they are text:"
                    + " jq -c '.[]' FILE | raft-client import --file -";

    private static final Set<String> FLAGLESS_FIELDS = Set.of("key", "value", "namespace", "partition");
    private static final Set<String> OWN_FIELDS =
            Set.of("key", Content.TEXT_FIELD, Content.BASE64_FIELD, "ttlMillis", "leased");
    private static final Pattern LINE = Pattern.compile(" at line (\\d+) column (\\d+)");
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]*={0,2}");
    private static final Pattern ZERO = Pattern.compile("(0x)?0+(\\.0+)?");
    private static final Pattern WHOLE_NUMBER = Pattern.compile("(\\d{1,18})(\\.0+)?");

    /** etcdctl may write hexadecimal digits, and jq an exponent. */
    private static final Pattern ANY_NUMBER = Pattern.compile("-?(0x)?\\p{XDigit}[\\p{XDigit}.+]*");

    private static final Duration MIN_TTL = Duration.ofMillis(StoreTransaction.MIN_TTL_MILLIS);
    private static final Duration MAX_TTL = Duration.ofMillis(StoreTransaction.MAX_TTL_MILLIS);
    private static final int MAX_FIELDS = 16;
    private static final int MAX_QUOTED_LENGTH = 60;

    /** A field of an object. Its text is empty for null, an object or an array. */
    private record Field(JsonToken type, String text) {}

    private final JsonReader json;
    private final String name;
    private final Consumer<ImportEntry> sink;
    private final ImportSource source = new ImportSource();
    private boolean awaitsLastLine;
    private long keysSinceFirstLine;

    private ImportReader(JsonReader json, String name, Consumer<ImportEntry> sink) {
        this.json = json;
        this.name = name;
        this.sink = sink;
    }

    /**
     * Reads a stream to its end, and leaves it open.
     *
     * @param name what errors call the stream
     * @throws BadPathException with the line and the cause, if it is incomplete or has none of the formats
     */
    static ImportSource read(InputStream in, String name, Consumer<ImportEntry> sink) throws IOException {
        ImportReader reader = new ImportReader(new JsonReader(new JsonSequence(in, name)), name, sink);
        try {
            reader.readAll();
            return reader.source;
        } catch (MalformedJsonException malformed) {
            throw reader.refusal("is not valid JSON", FORMATS);
        }
    }

    private void readAll() throws IOException {
        json.beginArray();
        if (!json.hasNext()) {
            // Even an empty store gives some JSON, so the program before the pipe has failed.
            throw new BadPathException(name + " is empty; nothing was done", FORMATS);
        }
        while (json.hasNext()) {
            if (json.peek() == JsonToken.BEGIN_ARRAY) {
                readList();
            } else {
                take(readObject(true));
            }
        }
        requireLastLine();
        if (source.isAmbiguous()) {
            throw new BadPathException(
                    name
                            + " has entries without Consul's \"flags\", whose values may be text or base64; nothing was done",
                    TEXT_OR_BASE64);
        }
    }

    private void requireLastLine() throws BadPathException {
        if (awaitsLastLine) {
            throw new BadPathException(
                    name + " lacks the last line of an export: it was cut off after " + keysSinceFirstLine
                            + " of its keys; nothing was done",
                    AGAIN_OR_PART);
        }
    }

    private void readList() throws IOException {
        json.beginArray();
        while (json.hasNext()) {
            Map<String, Field> fields = readObject(false);
            if (!takeForeign(fields)) {
                takeWithoutFlags(fields);
            }
        }
        json.endArray();
    }

    /** Passes the entries under etcd's {@code kvs} on while it reads them, because there may be millions. */
    private Map<String, Field> readObject(boolean isOutermost) throws IOException {
        if (json.peek() != JsonToken.BEGIN_OBJECT) {
            throw refusal("has an entry that is not an object", FORMATS);
        }
        Map<String, Field> fields = new LinkedHashMap<>();
        json.beginObject();
        while (json.hasNext()) {
            String field = json.nextName();
            JsonToken type = json.peek();
            String text = "";
            if (type == JsonToken.STRING || type == JsonToken.NUMBER) {
                text = json.nextString();
            } else if (type == JsonToken.BOOLEAN) {
                text = String.valueOf(json.nextBoolean());
            } else if (isOutermost && field.equals("kvs") && type != JsonToken.NULL) {
                readEtcdEntries();
            } else {
                json.skipValue();
            }
            if (fields.put(field, new Field(type, text)) != null) {
                throw refusal("has the field " + quoted(field) + " twice", AGAIN);
            }
            if (fields.size() > MAX_FIELDS) {
                throw refusal("has an object with more than " + MAX_FIELDS + " fields", FORMATS);
            }
        }
        json.endObject();
        return fields;
    }

    private void readEtcdEntries() throws IOException {
        if (json.peek() != JsonToken.BEGIN_ARRAY) {
            throw refusal("has no array under \"kvs\"", FORMATS);
        }
        json.beginArray();
        while (json.hasNext()) {
            takeOfEtcd(readObject(false));
        }
        json.endArray();
    }

    private void take(Map<String, Field> fields) throws BadPathException {
        if (fields.containsKey("key")) {
            if (!takeForeign(fields)) {
                takeOwn(fields);
            }
        } else if (fields.containsKey("export")) {
            begin(fields);
        } else if (fields.containsKey("end")) {
            end(fields);
        } else if (fields.containsKey("kvs") || isOf(JsonToken.BEGIN_OBJECT, fields, "header")) {
            endOfEtcd(fields);
        } else {
            throw refusal("has an object without \"key\"", FORMATS);
        }
    }

    private void begin(Map<String, Field> fields) throws BadPathException {
        requireLastLine();
        long format = number(fields, "export");
        if (format != ExportWriter.FORMAT) {
            throw refusal(
                    "begins an export of the format " + format + ", which this release cannot read",
                    "use a newer client");
        }
        awaitsLastLine = true;
        keysSinceFirstLine = 0;
    }

    private void end(Map<String, Field> fields) throws BadPathException {
        long keys = number(fields, "keys");
        if (awaitsLastLine && keys != keysSinceFirstLine) {
            throw refusal(
                    "ends an export of " + keys + " keys, but there are " + keysSinceFirstLine + " before it",
                    AGAIN_OR_PART);
        }
        awaitsLastLine = false;
    }

    private void endOfEtcd(Map<String, Field> fields) throws BadPathException {
        // Other commands of etcdctl print a header too, and must not pass for an empty result.
        for (String field : fields.keySet()) {
            if (!field.equals("header") && !field.equals("kvs") && isNested(fields, field)) {
                throw refusal("has the unknown field " + quoted(field), FORMATS);
            }
        }
        if (flag(fields, "more")) {
            throw refusal(
                    "says \"more\":true: etcd has sent only a part of the keys",
                    "run etcdctl get without --limit; to import only this part, remove that field");
        }
        if (!isOf(JsonToken.BEGIN_ARRAY, fields, "kvs") && !isZero(fields, "count")) {
            throw refusal("counts keys, but lists none", "run etcdctl get without --count-only");
        }
    }

    private boolean takeForeign(Map<String, Field> fields) throws BadPathException {
        if (fields.containsKey("mod_revision")) {
            takeOfEtcd(fields);
            return true;
        }
        if (fields.containsKey("flags")) {
            takeOfConsul(fields, foreignValue(fields));
            return true;
        }
        return false;
    }

    /** Consul imports such entries, which people write by hand or with a script. Like Consul, this requires the padding of base64. */
    private void takeWithoutFlags(Map<String, Field> fields) throws BadPathException {
        if (fields.containsKey("export")) {
            throw refusal("has the lines of an export in an array", "jq -c '.[]' FILE | raft-client import --file -");
        }
        requireKnown(fields, FLAGLESS_FIELDS);
        String text = isMissing(fields, "value") ? "" : string(fields, "value");
        if (text.length() % 4 != 0 || !BASE64.matcher(text).matches()) {
            throw refusal(
                    "is in an array like Consul's, and so needs base64 for \"value\", not " + quoted(text),
                    TEXT_OR_BASE64);
        }
        Content value = foreignValue(fields);
        source.onValueWithoutFlags(value);
        takeOfConsul(fields, value);
    }

    private void takeOfConsul(Map<String, Field> fields, Content value) throws BadPathException {
        Content key = requireKey(text(fields, "key"));
        source.onConsulEntry(scope(fields, "partition") + "/" + scope(fields, "namespace"));
        sink.accept(new ImportEntry(key, value, Optional.empty(), false, !isZero(fields, "flags")));
    }

    private static String scope(Map<String, Field> fields, String field) {
        Field found = fields.get(field);
        return found == null || found.text().isEmpty() ? "default" : found.text();
    }

    private void takeOfEtcd(Map<String, Field> fields) throws BadPathException {
        Content key = requireKey(base64(fields, "key"));
        source.onEtcdEntry(!isMissing(fields, "value"));
        sink.accept(new ImportEntry(key, foreignValue(fields), Optional.empty(), !isZero(fields, "lease"), false));
    }

    /** etcd leaves an empty value out, and Consul may write null for it. */
    private Content foreignValue(Map<String, Field> fields) throws BadPathException {
        return isMissing(fields, "value") ? Content.EMPTY : base64(fields, "value");
    }

    private void requireKnown(Map<String, Field> fields, Set<String> known) throws BadPathException {
        for (String field : fields.keySet()) {
            if (!known.contains(field)) {
                throw refusal("has the unknown field " + quoted(field), FORMATS);
            }
        }
    }

    private void takeOwn(Map<String, Field> fields) throws BadPathException {
        requireKnown(fields, OWN_FIELDS);
        source.onOwnEntry();
        Content key = requireKey(text(fields, "key"));
        boolean isBinary = fields.containsKey(Content.BASE64_FIELD);
        if (isBinary == fields.containsKey(Content.TEXT_FIELD)) {
            throw refusal(
                    "needs exactly one of \"value\" and \"base64\" for the key " + quoted(key.toString()), FORMATS);
        }
        Content value = isBinary ? base64(fields, Content.BASE64_FIELD) : text(fields, Content.TEXT_FIELD);
        keysSinceFirstLine++;
        sink.accept(new ImportEntry(key, value, ttl(fields), flag(fields, "leased"), false));
    }

    /** A key that was about to expire gets the shortest TTL that the store takes. */
    private Optional<Duration> ttl(Map<String, Field> fields) throws BadPathException {
        if (isMissing(fields, "ttlMillis")) {
            return Optional.empty();
        }
        long millis = number(fields, "ttlMillis");
        if (millis > MAX_TTL.toMillis()) {
            throw refusal("has a TTL of more than 365 days", "lower \"ttlMillis\", or remove it");
        }
        return Optional.of(Duration.ofMillis(Math.max(millis, MIN_TTL.toMillis())));
    }

    private Content requireKey(Content key) throws BadPathException {
        if (key.length() == 0) {
            throw refusal("has an empty key", "remove that entry");
        }
        return key;
    }

    private String string(Map<String, Field> fields, String field) throws BadPathException {
        if (!isOf(JsonToken.STRING, fields, field)) {
            throw refusal("needs a string in quotes for \"" + field + "\"", FORMATS);
        }
        return Objects.requireNonNull(fields.get(field)).text();
    }

    private Content text(Map<String, Field> fields, String field) throws BadPathException {
        String text = string(fields, field);
        for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
            if (Character.getType(text.codePointAt(i)) == Character.SURROGATE) {
                throw refusal("has half a surrogate pair in \"" + field + "\", which is not a character", AGAIN);
            }
        }
        return Content.of(text);
    }

    private Content base64(Map<String, Field> fields, String field) throws BadPathException {
        String text = string(fields, field);
        try {
            return Content.ofBase64(text);
        } catch (IllegalArgumentException wrong) {
            throw refusal("needs base64 for \"" + field + "\", not " + quoted(text), AGAIN);
        }
    }

    private long number(Map<String, Field> fields, String field) throws BadPathException {
        Field found = fields.get(field);
        Matcher number = WHOLE_NUMBER.matcher(found == null ? "" : found.text());
        if (!number.matches()) {
            throw refusal("needs a whole number from 0 for \"" + field + "\"", FORMATS);
        }
        return Long.parseLong(number.group(1));
    }

    private boolean flag(Map<String, Field> fields, String field) throws BadPathException {
        if (isMissing(fields, field)) {
            return false;
        }
        if (!isOf(JsonToken.BOOLEAN, fields, field)) {
            throw refusal("needs true or false for \"" + field + "\"", FORMATS);
        }
        return Objects.requireNonNull(fields.get(field)).text().equals("true");
    }

    /** Compares the text, because leases and flags have up to 64 bits without a sign. */
    private boolean isZero(Map<String, Field> fields, String field) throws BadPathException {
        if (isMissing(fields, field)) {
            return true;
        }
        String text = Objects.requireNonNull(fields.get(field)).text();
        boolean isZero = ZERO.matcher(text).matches();
        if (!isZero && !ANY_NUMBER.matcher(text).matches()) {
            throw refusal("needs a number for \"" + field + "\", not " + quoted(text), FORMATS);
        }
        return isZero;
    }

    private static boolean isMissing(Map<String, Field> fields, String field) {
        return !fields.containsKey(field) || isOf(JsonToken.NULL, fields, field);
    }

    private static boolean isNested(Map<String, Field> fields, String field) {
        return isOf(JsonToken.BEGIN_ARRAY, fields, field) || isOf(JsonToken.BEGIN_OBJECT, fields, field);
    }

    private static boolean isOf(JsonToken type, Map<String, Field> fields, String field) {
        Field found = fields.get(field);
        return found != null && found.type() == type;
    }

    private static String quoted(String text) {
        return "'" + (text.length() > MAX_QUOTED_LENGTH ? text.substring(0, MAX_QUOTED_LENGTH) + "…" : text) + "'";
    }

    /** Gson shows its position only in the description of the reader. The column matters, because etcd writes one line. */
    private BadPathException refusal(String fault, String hint) {
        Matcher position = LINE.matcher(json.toString());
        String where = position.find() ? ", line " + position.group(1) + " near column " + position.group(2) : "";
        return new BadPathException(name + where + " " + fault + "; nothing was done", hint);
    }
}
