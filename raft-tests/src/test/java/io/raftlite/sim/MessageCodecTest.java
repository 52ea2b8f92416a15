package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.Handshake;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.wire.MessageCodec;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class MessageCodecTest {

    private static final Envelope ENVELOPE = new Envelope("c", NodeId.of("A"), NodeId.of("B"), 1, 2, 3);

    /** Returns the messages of {@link TransportContract}, which the codec has passed on the way. */
    private static List<byte[]> samples() {
        List<byte[]> samples = new ArrayList<>();
        TransportContract.checks(TransportContractTest.changing(message -> {
                    byte[] bytes = MessageCodec.encode(message);
                    samples.add(bytes);
                    return MessageCodec.decode(bytes);
                }))
                .stream()
                .filter(check -> check.name().startsWith("a message arrives")
                        || check.name().startsWith("numbers"))
                .forEach(ContractCheck::run);
        return samples;
    }

    @Test
    void version_1_has_the_documented_bytes() {
        Message vote = new Message.VoteRequest(ENVELOPE.with(new Handshake(1, 4, 5, 6)), 7, new EntryId(8, 9), true);

        assertThat(HexFormat.of().formatHex(MessageCodec.encode(vote)))
                .isEqualTo(
                        "0100000069000163000141000142000000000000000101"
                                + "00000000000000010000000000000004000000000000000500000000000000069b98515b"
                                + "e0059421030000000000000002000000000000000300000000000000070000000000000008000000000000000901");
    }

    @Test
    void every_changed_bit_and_every_other_length_is_refused() {
        for (byte[] bytes : samples()) {
            for (int bit = 0; bit < 8 * bytes.length; bit++) {
                byte[] damaged = bytes.clone();
                damaged[bit / 8] ^= (byte) (1 << bit % 8);
                assertThatIllegalArgumentException().isThrownBy(() -> MessageCodec.decode(damaged));
                byte[] other = Arrays.copyOf(bytes, bit == 8 * bytes.length - 1 ? bytes.length + 1 : bit / 8);
                assertThatIllegalArgumentException().isThrownBy(() -> MessageCodec.decode(other));
            }
        }
    }

    /** Random changes get right checksums, so that they reach the parsers behind those. */
    @Test
    void any_bytes_are_a_message_that_encodes_again_or_are_refused() {
        long seed = Long.getLong("raft.first", 1);
        Lots random = new Lots(seed, "codec");
        List<byte[]> samples = samples();
        int accepted = 0;
        for (int i = 0; i < 50_000; i++) {
            byte[] sample = random.oneOf(samples);
            byte[] bytes = mutated(sample, random);
            Message message;
            try {
                message = MessageCodec.decode(bytes);
            } catch (IllegalArgumentException refused) {
                continue;
            } catch (RuntimeException other) {
                throw new AssertionError("seed " + seed + ": " + HexFormat.of().formatHex(bytes), other);
            }
            accepted++;
            assertThat(MessageCodec.decode(MessageCodec.encode(message)))
                    .as("seed %d", seed)
                    .isEqualTo(message);
        }
        assertThat(accepted).isBetween(1_000, 49_000);
    }

    private static byte[] mutated(byte[] sample, Lots random) {
        ByteBuffer header = ByteBuffer.wrap(sample).position(5);
        for (int text = 0; text < 3; text++) {
            int length = header.getShort();
            header.position(header.position() + length);
        }
        int checksumAt = header.position() + 9 + 32 * sample[header.position() + 8];
        int bodyAt = checksumAt + 4;
        byte[] bytes = Arrays.copyOf(
                sample, random.happens(0.8) ? sample.length : (int) random.between(bodyAt + 5, sample.length + 20));
        for (long changes = random.between(1, 4); changes > 0; changes--) {
            bytes[(int) random.between(5, bytes.length - 1)] =
                    (byte) (random.happens(0.5) ? random.between(0, 17) : random.next());
        }
        boolean isAppend = bytes[bodyAt + 4] == 5;
        ByteBuffer out = ByteBuffer.wrap(bytes).putInt(1, bytes.length);
        out.putInt(checksumAt, checksum(bytes, 0, checksumAt));
        out.putInt(bodyAt, checksum(bytes, bodyAt + 4, isAppend ? Math.min(bytes.length, bodyAt + 61) : bytes.length));
        return bytes;
    }

    private static int checksum(byte[] bytes, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, to - from);
        return (int) crc.getValue();
    }

    @Test
    void an_oversized_message_is_refused_at_both_ends() {
        Entry entry =
                Entry.of(new EntryId(1, 1), 0, Entry.Type.COMMAND, ByteBuffer.allocate(MessageCodec.MAX_BYTES / 2));
        Entry next = Entry.of(new EntryId(2, 1), 0, Entry.Type.COMMAND, entry.payload());
        Message append = new Message.AppendRequest(ENVELOPE, 1, EntryId.ZERO, List.of(entry, next), 0, 0);
        byte[] announcement = ByteBuffer.allocate(5)
                .put((byte) 1)
                .putInt(MessageCodec.MAX_BYTES + 1)
                .array();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> MessageCodec.encode(append))
                .withMessageContaining("the limit is");
        assertThatThrownBy(() -> MessageCodec.read(new ByteArrayInputStream(announcement)))
                .isExactlyInstanceOf(IOException.class)
                .hasMessageContaining("the limit is");
    }

    @Test
    void a_stream_gives_one_message_after_the_other() throws IOException {
        Message order = new Message.TimeoutNow(ENVELOPE, 4);
        byte[] bytes = MessageCodec.encode(order);
        InputStream in = MachineHarness.trickle(
                ByteBuffer.allocate(2 * bytes.length).put(bytes).put(bytes).array(), 3);

        assertThat(List.of(MessageCodec.read(in), MessageCodec.read(in))).containsOnly(order);
        assertThatThrownBy(() -> MessageCodec.read(in)).isInstanceOf(EOFException.class);
    }
}
