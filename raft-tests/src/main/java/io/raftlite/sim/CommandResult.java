package io.raftlite.sim;

import java.nio.ByteBuffer;

/**
 * An earlier command of a test and its result, from which a generator can take an id or a receipt. Each accessor returns a new
 * read-only buffer, so reading it changes nothing.
 */
public record CommandResult(ByteBuffer command, ByteBuffer result) {
    /** Copies the remaining bytes of both buffers. */
    public CommandResult {
        command = ByteBuffer.wrap(MachineHarness.bytes(command));
        result = ByteBuffer.wrap(MachineHarness.bytes(result));
    }

    @Override
    public ByteBuffer command() {
        return command.asReadOnlyBuffer();
    }

    @Override
    public ByteBuffer result() {
        return result.asReadOnlyBuffer();
    }
}
