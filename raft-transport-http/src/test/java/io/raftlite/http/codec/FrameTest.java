package io.raftlite.http.codec;

import static io.raftlite.http.codec.Samples.A;
import static io.raftlite.http.codec.Samples.B;
import static io.raftlite.http.codec.Samples.command;
import static io.raftlite.http.codec.Samples.envelope;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.EntryId;
import io.raftlite.Message;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class FrameTest {
    private static List<Message> all() {
        List<Message> all = new ArrayList<>(Samples.ofEachKind());
        all.add(new Message.AppendRequest(
                envelope(A, B), 4, new EntryId(9, 3), List.of(command(10, new byte[40_000])), 6, EntryId.MAX));
        return all;
    }

    private static Message.HeartbeatResponse applied() {
        return new Message.HeartbeatResponse(envelope(A, B), 4, 10, 9, 750, OptionalLong.of(8));
    }

    private static byte[] encode(List<Message> messages) {
        FrameWriter writer = new FrameWriter();
        messages.forEach(message -> writer.write(0, message));
        return Arrays.copyOf(writer.array(), writer.sizeBytes());
    }

    private static List<Message> decode(byte[] bytes) throws MalformedException {
        List<Message> read = new ArrayList<>();
        reader(read, new AtomicInteger()).read(ByteBuffer.wrap(bytes));
        return read;
    }

    /** Returns a reader for a link. */
    static LinkReader reader(List<Message> read, AtomicInteger probes) {
        FrameReader messages = new FrameReader(Samples.HELLO);
        LinkReader reader = new LinkReader(frame -> {
            if (frame.kind() == LinkFrame.PROBE) {
                probes.incrementAndGet();
            } else {
                read.add(messages.read(frame));
            }
        });
        reader.allowLargeFrames();
        return reader;
    }

    @Test
    void every_kind_of_message_and_a_probe_is_read_as_it_was_written_however_its_bytes_are_split()
            throws MalformedException {
        long seed = Long.getLong("raft.first", 1);
        Random random = new Random(seed);
        FrameWriter writer = new FrameWriter();
        all().forEach(message -> {
            writer.write(0, message);
            writer.write(LinkFrame.PROBE, 0);
        });
        byte[] bytes = Arrays.copyOf(writer.array(), writer.sizeBytes());
        for (int round = 0; round < 50; round++) {
            AtomicInteger probes = new AtomicInteger();
            List<Message> read = new ArrayList<>();
            LinkReader reader = reader(read, probes);
            for (int at = 0; at < bytes.length; ) {
                int length = Math.min(bytes.length - at, 1 + random.nextInt(round % 2 == 0 ? 50 : 30_000));
                reader.read(ByteBuffer.wrap(bytes, at, length));
                at += length;
            }

            assertThat(read).as("seed %d, round %d", seed, round).isEqualTo(all());
            assertThat(probes).as("seed %d, round %d", seed, round).hasValue(all().size());
        }
    }

    @Test
    void the_applied_index_and_quiescence_are_read_as_they_were_written() throws MalformedException {
        List<Message> messages = List.of(
                applied(),
                new Message.Heartbeat(envelope(A, B), 4, 6, 9, 750, true),
                new Message.HeartbeatResponse(envelope(A, B), 4, 10, 9, 750, OptionalLong.of(8), true));

        assertThat(decode(encode(messages))).isEqualTo(messages);
    }

    @Test
    void sent_bytes_are_dropped_and_the_rest_stays() throws MalformedException {
        Message first = all().get(0);
        Message second = all().get(1);
        FrameWriter writer = new FrameWriter();
        writer.write(0, first);
        int size = writer.sizeBytes();
        writer.write(0, second);

        writer.consumed(size);

        assertThat(decode(Arrays.copyOf(writer.array(), writer.sizeBytes()))).containsExactly(second);
    }

    @Test
    void a_flipped_bit_never_makes_another_message() {
        for (Message message : all()) {
            byte[] bytes = encode(List.of(message));
            int step = Math.max(1, bytes.length / 200);
            // The label belongs to the link, and has no checksum.
            for (int at = LinkFrame.LABEL_BYTES; at < bytes.length; at += step) {
                for (int bit = 0; bit < 8; bit++) {
                    byte[] flipped = bytes.clone();
                    flipped[at] ^= (byte) (1 << bit);
                    List<Message> read = new ArrayList<>();
                    try {
                        read.addAll(decode(flipped));
                    } catch (MalformedException expected) {
                        assertThat(expected.reason()).isNotEmpty();
                    }
                    // A length that became larger waits for bytes that do not come.
                    assertThat(read)
                            .as("%s, bit %d of byte %d", message, bit, at)
                            .isEmpty();
                }
            }
        }
    }

    @Test
    void lengths_beyond_the_limit_are_refused_before_any_memory_is_reserved() {
        byte[] huge = ByteBuffer.allocate(16)
                .putLong(0)
                .putInt(LinkFrame.MAX_FRAME_BYTES + 1)
                .array();
        byte[] negative = ByteBuffer.allocate(16).putLong(0).putInt(-1).array();

        assertThatThrownBy(() -> decode(huge)).isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> decode(negative)).isInstanceOf(MalformedException.class);
    }
}
