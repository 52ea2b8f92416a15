package io.raftlite.http.codec;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Splits the bytes of a connection, which arrive in chunks of any size, into whole frames. Not thread-safe. */
public final class LinkReader {
    @FunctionalInterface
    public interface Sink {
        void take(Frame frame) throws MalformedException;
    }

    /** An array that grew beyond this size for a large frame is not reused. */
    private static final int KEEP_BYTES = 256 << 10;

    private static final int HEAD_BYTES = LinkFrame.LABEL_BYTES + LinkFrame.LENGTH_BYTES;

    private final Sink sink;
    private int maxBytes = LinkFrame.MAX_SMALL_BYTES;

    private final Frame frame = new Frame();

    /** The number of bytes in the array of {@link #frame}: the beginning of an incomplete frame. */
    private int size;

    public LinkReader(Sink sink) {
        this.sink = sink;
    }

    /** Allows large frames from now on. Until a sender is admitted, it cannot make this node buffer much. */
    public void allowLargeFrames() {
        maxBytes = LinkFrame.MAX_FRAME_BYTES;
    }

    /** Reads all remaining bytes, and passes each complete frame to the sink. */
    public void read(ByteBuffer input) throws MalformedException {
        int end = size + input.remaining();
        if (end > frame.bytes.length) {
            // Memory is allocated for what has arrived, not for what was announced.
            frame.bytes = Arrays.copyOf(frame.bytes, Math.max(end, 2 * size));
        }
        byte[] bytes = frame.bytes;
        input.get(bytes, size, end - size);
        int at = 0;
        while (end - at >= HEAD_BYTES && readHead(bytes, at) <= end) {
            sink.take(frame);
            at = frame.end;
        }
        size = end - at;
        if (at > 0) {
            frame.bytes = bytes.length > KEEP_BYTES ? new byte[size] : bytes;
            System.arraycopy(bytes, at, frame.bytes, 0, size);
        }
    }

    /** Reads the label and length of a frame, and returns where it ends. */
    private int readHead(byte[] bytes, int at) throws MalformedException {
        long label = Frame.get(bytes, at, LinkFrame.LABEL_BYTES);
        long length = Frame.get(bytes, at + LinkFrame.LABEL_BYTES, LinkFrame.LENGTH_BYTES);
        frame.kind = LinkFrame.of(label);
        int limit = Math.min(maxBytes, frame.kind.maxBytes());
        if (length > limit) {
            throw new MalformedException("frame has the length " + length + ", which is not in 0.." + limit);
        }
        frame.number = LinkFrame.channel(label);
        frame.start = at + HEAD_BYTES;
        frame.end = frame.start + (int) length;
        return frame.end;
    }
}
