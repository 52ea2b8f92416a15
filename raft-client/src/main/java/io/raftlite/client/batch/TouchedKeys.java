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
    private boolean isAny;

    void add(ClientRequest request) {
        CommandFrames.Command command = CommandFrames.readCommand(
                ByteBuffer.wrap(request.content().orElseThrow().bytes()).position(Integer.BYTES));
        ByteBuffer bytes = command.bytes();
        switch (command.kind()) {
            case KEY -> keys.add(StandardCharsets.UTF_8.decode(bytes).toString());
            case TRANSACTION -> {
                for (StoreTransaction.Step step : StoreTransaction.decode(bytes).steps()) {
                    isAny |= step.action() == StoreTransaction.Action.DELETE_PREFIX;
                    keys.add(step.key());
                }
            }
            case PLAIN -> {
                Matcher text = ONE_KEY.matcher(
                        StandardCharsets.ISO_8859_1.decode(bytes.limit(Math.min(bytes.limit(), HEAD_BYTES))));
                if (text.lookingAt()) {
                    keys.add(text.group(1));
                } else {
                    isAny = true;
                }
            }
        }
    }

    boolean overlaps(ClientRequest request) {
        if (isAny || keys.isEmpty()) {
            return isAny;
        }
        TouchedKeys other = new TouchedKeys();
        other.add(request);
        return other.isAny || !Collections.disjoint(keys, other.keys);
    }
}
