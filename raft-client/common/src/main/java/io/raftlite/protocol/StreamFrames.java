package io.raftlite.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.IntFunction;

/**
 * The frames of a batch stream: an upgraded connection on which a client sends {@linkplain CommandFrames batches} for any group of
 * a node. A response has the number of its request, because responses come in any order. A text is a u16 length, then UTF-8:
 *
 * <pre>
 *   u32       length of what follows in this frame
 *   request   u32 number, text path and query, text X-Raft-Life, the body
 *   response  u32 number, u16 status, text X-Raft-Life, text Location, text Content-Type, the body
 * </pre>
 *
 * <p>The methods that read a frame throw {@link java.nio.BufferUnderflowException} if it is incomplete.
 */
public final class StreamFrames {
    /** The value of the header {@code Upgrade}, with which a node offers a stream, and a client opens it. */
    public static final String PROTOCOL = "raft-lite-batches";

    /** The status with which a node declines a batch. The client then repeats it as an HTTP request. */
    public static final int DECLINED = 421;

    /** The length and the number with which each frame begins. */
    public static final int HEAD_BYTES = 2 * Integer.BYTES;

    /** The maximum length of a request's frame. */
    public static final int MAX_REQUEST_BYTES = 256 << 10;

    /** A batch for the route at {@code target}, which is a path and a query. */
    public record Request(int number, String target, String incarnation, ByteBuffer body) {
        /** Reads what follows the number in a frame. */
        public static Request read(int number, ByteBuffer in) {
            return new Request(number, text(in), text(in), in.slice());
        }

        /** Appends the frame to {@code out}, or to a larger copy of it, and returns the buffer that has the frame. */
        public ByteBuffer appendTo(ByteBuffer out) {
            byte[] path = utf8(target);
            byte[] cluster = utf8(incarnation);
            int size = HEAD_BYTES + 2 * Short.BYTES + path.length + cluster.length + body.remaining();
            ByteBuffer frame = CommandFrames.withCapacity(out, size)
                    .putInt(size - Integer.BYTES)
                    .putInt(number);
            putText(frame, path);
            putText(frame, cluster);
            return frame.put(body.duplicate());
        }
    }

    /** The response to a batch, as HTTP would have it. A text is empty for a header that is absent. */
    public record Response(int number, int status, String incarnation, String location, String type, ByteBuffer body) {
        /** Reads what follows the length in a frame. */
        public static Response read(ByteBuffer in) {
            return new Response(in.getInt(), in.getShort(), text(in), text(in), text(in), in.slice());
        }

        /** Appends the frame to the buffer that {@code withCapacity} returns for its size. */
        public void appendTo(IntFunction<ByteBuffer> withCapacity) {
            byte[] cluster = utf8(incarnation);
            byte[] redirect = utf8(location);
            byte[] content = utf8(type);
            int size =
                    HEAD_BYTES + 4 * Short.BYTES + cluster.length + redirect.length + content.length + body.remaining();
            ByteBuffer frame =
                    withCapacity.apply(size).putInt(size - Integer.BYTES).putInt(number);
            frame.putShort((short) status);
            putText(frame, cluster);
            putText(frame, redirect);
            putText(frame, content);
            frame.put(body.duplicate());
        }
    }

    private StreamFrames() {}

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void putText(ByteBuffer out, byte[] text) {
        out.putShort((short) text.length).put(text);
    }

    private static String text(ByteBuffer in) {
        byte[] text = new byte[Short.toUnsignedInt(in.getShort())];
        in.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }
}
