package io.raftlite.client.batch;

import io.raftlite.client.http.ClientRequest;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.StoreTransaction;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The keys that some frames for the store may read or change. A command that is not understood here may touch any key. */
final class TouchedKeys {
    private static final int HEAD_BYTES = 256;

    /** The usual forms of the texts with one key. The key is short, so that it ends within the head. */
    private static final Pattern ONE_KEY =
            Pattern.compile("(?:SET |INCR |CAS |(?:GET|DEL) (?=[!-<>-~]+\\z))([!-<>-~]{1,200})(?:[ =]|\\z)");

    private final Set<String> keys = new HashSet<>();
    private final Set<String> changed = new HashSet<>();

    /** The keys in conditions. The log orders those against other writes, and reads do not change them. */
    private final Set<String> compared = new HashSet<>();

    private boolean isAny;

    static TouchedKeys of(ClientRequest request) {
        TouchedKeys keys = new TouchedKeys();
        keys.add(request);
        return keys;
    }

    void add(ClientRequest request) {
        CommandFrames.Command command = request.frame();
        ByteBuffer bytes = command.bytes();
        switch (command.kind()) {
            case KEY -> keys.add(StandardCharsets.UTF_8.decode(bytes).toString());
            case TRANSACTION -> {
                StoreTransaction transaction = StoreTransaction.decode(bytes);
                transaction.conditions().forEach(condition -> compared.add(condition.key()));
                for (StoreTransaction.Step step : transaction.steps()) {
                    isAny |= step.action() == StoreTransaction.Action.DELETE_PREFIX;
                    add(step.key(), !step.action().isRead());
                }
            }
            case QUEUE -> isAny = true;
            case SCAN -> {
                // A scan has no order among the calls that are in flight with it.
            }
            case PLAIN -> {
                Matcher text = ONE_KEY.matcher(
                        StandardCharsets.ISO_8859_1.decode(bytes.limit(Math.min(bytes.limit(), HEAD_BYTES))));
                if (text.lookingAt()) {
                    add(text.group(1), request.isWrite());
                } else {
                    isAny = true;
                }
            }
        }
    }

    private void add(String key, boolean isChanged) {
        keys.add(key);
        if (isChanged) {
            changed.add(key);
        }
    }

    /** Returns whether the order of both matters, because one changes a key that the other uses. */
    boolean conflictsWith(TouchedKeys other) {
        return isAny || other.isAny || changes(other) || other.changes(this);
    }

    private boolean changes(TouchedKeys other) {
        return !Collections.disjoint(other.keys, changed) || !Collections.disjoint(other.compared, changed);
    }

    boolean overlaps(ClientRequest request) {
        if (isAny || keys.isEmpty()) {
            return isAny;
        }
        TouchedKeys other = of(request);
        return other.isAny || !Collections.disjoint(keys, other.keys);
    }
}
