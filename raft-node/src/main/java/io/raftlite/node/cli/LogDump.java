package io.raftlite.node.cli;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.common.Invisible;
import io.raftlite.node.backup.LogReplay;
import io.raftlite.node.kv.CommandFormatter;
import io.raftlite.node.storage.OfflineData;
import io.raftlite.node.storage.ProgramFiles;
import io.raftlite.version.ProgramStore;
import io.raftlite.version.Schema;
import io.raftlite.version.ValueFormatter;
import io.raftlite.version.VersionEntry;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import okio.ByteString;

/** The lines of {@code raft-node data dump}, one for each entry of a log. */
final class LogDump {
    private static final Gson JSON = new GsonBuilder().disableHtmlEscaping().create();
    private static final int MAX_DESCRIPTION_CHARS = 10_000;
    private static final int MAX_SUMMARY_CHARS = 200;

    private final Path directory;
    private final Optional<Schema> commandSchema;
    private final boolean json;

    LogDump(Path directory, boolean json) {
        this.directory = directory;
        this.commandSchema = readCommandSchema(directory);
        this.json = json;
    }

    private static Optional<Schema> readCommandSchema(Path directory) {
        Optional<ProgramStore> store = ProgramFiles.in(directory);
        if (store.isEmpty()) {
            return Optional.empty();
        }
        try {
            return store.get()
                    .program()
                    .map(program -> program.schema().commandType())
                    .filter(type -> !type.equals(Schema.NONE));
        } catch (IOException | IllegalArgumentException unreadable) {
            // The entries matter most when a directory is damaged, and their bytes need no schema.
            return Optional.empty();
        }
    }

    String line(Entry entry) {
        return line(entry, Map.of());
    }

    private String line(Entry entry, Map<String, Long> moreJsonFields) {
        ByteBuffer command = entry.payload().duplicate();
        int rise = VersionEntry.versionOf(entry);
        boolean isRise = rise != VersionEntry.NONE;
        Map<String, String> origin = isRise ? Map.of() : readOrigin(entry.type(), command);
        Optional<String> text = isRise ? Optional.of(String.valueOf(rise)) : text(entry.type(), command.slice());
        Optional<String> description = text.isPresent() ? Optional.empty() : describe(entry.type(), command);
        String content = text.orElseGet(() -> ByteString.of(command).base64());
        String type = isRise
                ? "version"
                : entry.type().name().toLowerCase(Locale.ROOT).replace('_', '-');
        if (json) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("index", entry.index());
            fields.put("term", entry.term());
            fields.put("timeMillis", entry.timeMillis());
            fields.put("type", type);
            fields.putAll(origin);
            fields.put(text.isPresent() ? "text" : "base64", content);
            description.ifPresent(known -> fields.put("description", known));
            fields.putAll(moreJsonFields);
            return JSON.toJson(fields);
        }
        StringBuilder payload = new StringBuilder();
        origin.forEach(
                (name, value) -> payload.append(name).append('=').append(value).append(' '));
        payload.append(text.isPresent() ? "" : "base64:").append(content);
        description.ifPresent(known -> payload.append('\t').append(Invisible.inLine(known)));
        return (entry.index() + "\t" + entry.term() + "\t" + type + "\t" + payload).stripTrailing();
    }

    /** Prints the entries that a search finds, and returns whether there are any. */
    boolean search(OfflineData data, LogSearch search, PrintWriter out) throws IOException {
        AtomicLong found = new AtomicLong();
        AtomicLong lastMillis = new AtomicLong();
        data.forEachEntry(entry -> lastMillis.set(entry.timeMillis()));
        data.forEachEntry(entry -> find(entry, Duration.ofMillis(lastMillis.get() - entry.timeMillis()), search)
                .ifPresent(line -> {
                    found.incrementAndGet();
                    out.println(line);
                }));
        if (!json) {
            out.println(found + " found; " + new LogReplay(directory, data).describeRange());
        }
        return found.get() > 0;
    }

    /** Returns the line of an entry that a search finds: its index, its age and the start of its command. JSON has the whole entry. */
    private Optional<String> find(Entry entry, Duration age, LogSearch search) {
        if (!search.matchesAge(age)) {
            return Optional.empty();
        }
        ByteBuffer command = entry.payload().duplicate();
        boolean isCommand = LogReplay.isCommand(entry);
        if (isCommand) {
            var _ = readOrigin(entry.type(), command);
        }
        if (search.needsCommand() && !(isCommand && search.matches(command, () -> summary(entry.type(), command)))) {
            return Optional.empty();
        }
        if (json) {
            return Optional.of(line(entry, Map.of("ageMillis", age.toMillis())));
        }
        String what = isCommand ? summary(entry.type(), command) : line(entry).split("\t", 3)[2];
        String start = what.codePointCount(0, what.length()) > MAX_SUMMARY_CHARS
                ? what.substring(0, what.offsetByCodePoints(0, MAX_SUMMARY_CHARS)) + "…"
                : what;
        return Optional.of(String.format(
                Locale.ROOT,
                "%d\t-%d:%02d:%02d\t%s",
                entry.index(),
                age.toHours(),
                age.toMinutesPart(),
                age.toSecondsPart(),
                Invisible.inLine(start.replace('\t', ' '))));
    }

    private String summary(Entry.Type type, ByteBuffer command) {
        return describe(type, command.slice())
                .or(() -> text(type, command.slice()))
                .orElseGet(() -> "(" + command.remaining() + " bytes)");
    }

    private Optional<String> describe(Entry.Type type, ByteBuffer command) {
        return switch (type) {
            case NO_OP, CONFIGURATION, REGISTER -> Optional.empty();
            case COMMAND, SESSION_COMMAND, KEYED_COMMAND ->
                commandSchema.isPresent()
                        ? ValueFormatter.format(commandSchema.get(), command, MAX_DESCRIPTION_CHARS)
                        : CommandFormatter.format(command, MAX_DESCRIPTION_CHARS);
        };
    }

    /** Reads what precedes the command in a payload: its session and number, or its key. */
    private static Map<String, String> readOrigin(Entry.Type type, ByteBuffer payload) {
        Map<String, String> origin = new TreeMap<>();
        if (type == Entry.Type.SESSION_COMMAND) {
            origin.put("session", String.valueOf(payload.getLong()));
            origin.put("sequence", String.valueOf(payload.getLong()));
            long unusedSeen = payload.getLong();
        } else if (type == Entry.Type.KEYED_COMMAND) {
            byte[] key = new byte[Short.toUnsignedInt(payload.getShort())];
            payload.get(key);
            origin.put("key", new String(key, StandardCharsets.UTF_8));
        }
        return origin;
    }

    /** Returns the readable text of an entry: its command, if that is one line of text. */
    private static Optional<String> text(Entry.Type type, ByteBuffer command) {
        if (type == Entry.Type.CONFIGURATION) {
            return Optional.of(Configuration.decode(command).toString());
        }
        try {
            String text = StandardCharsets.UTF_8.newDecoder().decode(command).toString();
            return text.codePoints().anyMatch(Character::isISOControl) ? Optional.empty() : Optional.of(text);
        } catch (CharacterCodingException bytes) {
            return Optional.empty();
        }
    }
}
