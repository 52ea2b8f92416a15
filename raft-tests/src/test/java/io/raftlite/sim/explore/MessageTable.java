package io.raftlite.sim.explore;

import io.raftlite.Handshake;
import io.raftlite.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Numbers messages, with equal numbers for equal messages, so that a state can store those in flight exactly as a few
 * numbers.
 */
final class MessageTable {
    /** Equal messages may differ in their handshakes. */
    private record Key(Message message, Optional<Handshake> handshake) {}

    private final Map<Key, Integer> numbers = new HashMap<>();
    private final List<Message> messages = new ArrayList<>();

    int number(Message message) {
        Integer known = numbers.putIfAbsent(new Key(message, message.envelope().handshake()), messages.size());
        if (known != null) {
            return known;
        }
        messages.add(message);
        return messages.size() - 1;
    }

    Message message(int number) {
        return messages.get(number);
    }
}
