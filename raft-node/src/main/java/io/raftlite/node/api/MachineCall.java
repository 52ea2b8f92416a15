package io.raftlite.node.api;

import static java.util.Objects.requireNonNullElse;

import io.raftlite.node.calls.Calls;
import io.raftlite.node.json.TypedJson;
import io.raftlite.node.route.Problem;
import io.raftlite.node.route.ProblemException;
import io.raftlite.replica.Applied;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A command or a query of a request. If it has come as JSON for a typed machine, its result is JSON too.
 *
 * @param bytes what the state machine gets
 */
record MachineCall(ByteBuffer bytes, Optional<TypedJson> json) {
    /** Reads a body or a frame, and throws a {@link ProblemException} if it is too large, or wrong JSON. */
    static MachineCall of(ServedNode node, ByteBuffer body) {
        requireSize(body);
        Optional<TypedJson> json = TypedJson.isJson(body) ? node.typedJson() : Optional.empty();
        ByteBuffer bytes;
        try {
            bytes = json.isPresent() ? json.get().command(body) : body;
        } catch (Exception wrong) {
            // The constructor of a record may throw anything.
            throw new ProblemException(
                    Problem.INVALID_COMMAND, requireNonNullElse(wrong.getMessage(), wrong.toString()));
        }
        requireSize(bytes);
        return new MachineCall(bytes, json);
    }

    private static void requireSize(ByteBuffer bytes) {
        Calls.tooLarge(bytes).ifPresent(refusal -> {
            throw new ProblemException(Problem.TOO_LARGE, String.valueOf(refusal.getMessage()));
        });
    }

    /** Returns a result in the form of the request. */
    Applied result(Applied applied) {
        return json.isPresent()
                ? new Applied(json.get().result(applied.result()), applied.index(), applied.term(), applied.replayed())
                : applied;
    }
}
