package io.raftlite.node.kv;

import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Test;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Turns a binary command of the store into text, as in {@code TXN if a version in [7] then SET a="1", DELETE b}. It reads only what it shows:
 * decoding the command would copy up to a megabyte on the protocol's thread.
 */
public final class CommandFormatter {
    /** Whoever knows the whole id of a lease may revoke it, so a log has only its first digits. */
    private static final int LEASE_DIGITS = 4;

    private final ByteBuffer in;
    private final int maxChars;
    private final StringBuilder text = new StringBuilder();

    private CommandFormatter(ByteBuffer fields, int maxChars) {
        this.in = fields;
        this.maxChars = maxChars;
    }

    /** Returns the text, which ends with "…" if it is cut; empty for a text command, and for a damaged or unknown one. It leaves the position. */
    public static Optional<String> format(ByteBuffer command, int maxChars) {
        if (!Load.isReserved(command)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new CommandFormatter(LeaseCommand.fields(command), maxChars).describe(command));
        } catch (BufferUnderflowException | IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    private String describe(ByteBuffer command) {
        if (!CommandKind.hasKind(command)) {
            return Load.describe(command);
        }
        return switch (CommandKind.of(command)) {
            case TRANSACTION, EXTENDED_TRANSACTION, CHANGING_TRANSACTION -> transaction();
            case OPEN_LEASE -> "LEASE open " + lease(in.getLong()) + ttl(in.getLong());
            case RENEW_LEASES -> renewal();
            case END_LEASE -> "LEASE revoke " + lease(in.getLong());
            case END_LOAD -> Load.describe(command);
            case REPLACEMENT -> "RESTORE announce";
        };
    }

    private String transaction() {
        int conditions = readCount();
        text.append(conditions == 0 ? "TXN" : "TXN if ");
        appendEach(conditions, " and ", this::appendCondition);
        int steps = isFull() ? 0 : readCount();
        if (steps > 0) {
            text.append(conditions == 0 ? " " : " then ");
            appendEach(steps, ", ", this::appendStep);
        }
        return cutText();
    }

    private void appendCondition() {
        text.append(readKey());
        Test test = StoreTransaction.readTest(in);
        switch (test) {
            case VALUE -> text.append('=').append(readValue());
            case DIGEST -> text.append(" sha256=").append(readValue());
            case VERSION, OTHER_VERSION -> {
                text.append(test == Test.VERSION ? " version in [" : " version not in [");
                appendEach(readCount(), ", ", () -> text.append(in.getLong()));
                text.append(']');
            }
        }
    }

    private void appendStep() {
        Action action = StoreTransaction.readAction(in);
        text.append(action).append(' ').append(readKey());
        if (action.hasValue()) {
            text.append('=').append(readValue());
            long lease = in.getLong();
            text.append(lease == 0 ? "" : " lease=" + lease(lease)).append(ttl(in.getLong()));
        }
    }

    private String renewal() {
        int leases = in.getInt();
        text.append(leases == 0 ? "LEASE expire" : "LEASE renew ");
        appendEach(leases, ", ", () -> text.append(lease(in.getLong())));
        return cutText();
    }

    private static String lease(long id) {
        return HexFormat.of().toHexDigits(id).substring(0, LEASE_DIGITS) + "…";
    }

    private static String ttl(long millis) {
        return millis == 0 ? "" : " ttl=" + millis + "ms";
    }

    private int readCount() {
        return Short.toUnsignedInt(in.getShort());
    }

    private String readKey() {
        String key = readField("");
        return key.isEmpty() ? "\"\"" : key;
    }

    private String readValue() {
        return readField("\"");
    }

    /** A key or value gets less than half of the text, so that a long one does not hide what follows. */
    private String readField(String quote) {
        int length = in.getInt();
        ByteBuffer bytes = in.slice().limit(length);
        in.position(in.position() + length);
        CharBuffer start = CharBuffer.allocate(Math.min(length, maxChars * 2 / 5));
        CoderResult result = StandardCharsets.UTF_8.newDecoder().decode(bytes, start, true);
        return result.isError()
                ? "(" + length + " bytes)"
                : quote + start.flip() + (result.isOverflow() ? "…" : "") + quote;
    }

    private void appendEach(int count, String separator, Runnable appendOne) {
        for (int i = 0; i < count && !isFull(); i++) {
            text.append(i == 0 ? "" : separator);
            appendOne.run();
        }
    }

    private boolean isFull() {
        return text.length() > maxChars;
    }

    private String cutText() {
        if (!isFull()) {
            return text.toString();
        }
        return text.substring(0, Character.isHighSurrogate(text.charAt(maxChars - 1)) ? maxChars - 1 : maxChars) + "…";
    }
}
