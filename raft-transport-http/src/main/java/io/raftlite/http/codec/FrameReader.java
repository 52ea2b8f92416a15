package io.raftlite.http.codec;

import io.raftlite.Envelope;
import io.raftlite.Message;
import io.raftlite.wire.BodyReader;

/**
 * Reads the messages of one channel from their frames. The input is not trusted: the result is a valid message or an error that
 * says what is wrong. Not thread-safe.
 */
public final class FrameReader {

    private final BodyReader bodies;

    /** @param hello sender, receiver and handshake; session and nonce come with each frame */
    public FrameReader(Envelope hello) {
        this.bodies = new BodyReader(hello);
    }

    public Message read(Frame frame) throws MalformedException {
        try {
            return bodies.read(frame.bytes, frame.start, frame.end);
        } catch (IllegalArgumentException e) {
            throw new MalformedException("frame " + e.getMessage());
        }
    }
}
