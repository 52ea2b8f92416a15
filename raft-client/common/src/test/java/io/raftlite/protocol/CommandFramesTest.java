package io.raftlite.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlite.protocol.CommandFrames.Command;
import io.raftlite.protocol.CommandFrames.Done;
import io.raftlite.protocol.CommandFrames.Failed;
import io.raftlite.protocol.CommandFrames.Kind;
import io.raftlite.protocol.SessionWindow.Position;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandFramesTest {
    private static final ByteBuffer BYTES = hex("cafe");
    private static final Position POSITION = new Position(12, 5, 4);

    private static ByteBuffer hex(String digits) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(digits.replace(" ", "")));
    }

    private static Command read(byte[] frame) {
        return CommandFrames.readCommand(
                CommandFrames.split(ByteBuffer.wrap(frame)).getFirst());
    }

    @ParameterizedTest
    @EnumSource
    void a_frame_of_each_kind_is_read_as_it_was_written(Kind kind) {
        byte[] alone = CommandFrames.command(kind, BYTES);
        String longestKey = "k".repeat(255);
        List<byte[]> frames = List.of(
                alone,
                CommandFrames.inSession(alone, POSITION),
                CommandFrames.keyed(alone, longestKey),
                CommandFrames.withMinIndex(alone, Long.MAX_VALUE));

        assertThat(frames)
                .extracting(CommandFramesTest::read)
                .containsExactly(
                        new Command(kind, BYTES, Optional.empty(), "", 0),
                        new Command(kind, BYTES, Optional.of(POSITION), "", 0),
                        new Command(kind, BYTES, Optional.empty(), longestKey, 0),
                        new Command(kind, BYTES, Optional.empty(), "", Long.MAX_VALUE));
        assertThat(frames).extracting(CommandFrames::kindOf).containsOnly(kind);
    }

    /** Other releases read these bytes. */
    @Test
    void the_bytes_of_frames_do_not_change() {
        assertThat(List.of(
                        CommandFrames.inSession(CommandFrames.command(BYTES), POSITION),
                        CommandFrames.keyed(CommandFrames.command(Kind.TRANSACTION, BYTES), "ab"),
                        CommandFrames.withMinIndex(CommandFrames.command(Kind.KEY, BYTES), 9),
                        CommandFrames.command(Kind.QUEUE, BYTES),
                        CommandFrames.command(Kind.SCAN, new Scan("a", "b", 5, Set.of(Scan.Option.KEYS)).encoded())))
                .extracting(frame -> ByteBuffer.wrap(frame))
                .containsExactly(
                        hex("0000001b 01 000000000000000c 0000000000000005 0000000000000004 cafe"),
                        hex("00000006 0a 02 6162 cafe"),
                        hex("0000000b 14 0000000000000009 cafe"),
                        hex("00000003 06 cafe"),
                        hex("00000015 20 000000010000 00000005 00000001 61 00000001 62"));
    }

    @ParameterizedTest
    @CsvSource({
        "22, unknown kind",
        "40, unknown kind",
        "80, unknown kind",
        "09 000000000000000c 0000000000000005 0000000000000004 01 61, unknown kind",
        "18 01 61 0000000000000009, unknown kind",
        "01 000000000000000c 0000000000000005 00000000000000, incomplete",
        "08, incomplete",
        "08 00 cafe, incomplete",
        "08 03 6162, incomplete",
        "10 00000000000009, incomplete",
        "10 ffffffffffffffff, negative index"
    })
    void a_damaged_command_is_refused(String frame, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CommandFrames.readCommand(hex(frame)))
                .withMessageContaining(reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"000000", "00000000", "ffffffff 00", "00000002 00", "00000001 00 00"})
    void a_batch_with_a_wrong_length_is_refused(String batch) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CommandFrames.split(hex(batch)))
                .withMessageContaining("invalid length");
    }

    @Test
    void a_batch_has_a_limited_number_of_frames() {
        assertThat(CommandFrames.split(hex("00000001 00".repeat(1_024)))).hasSize(1_024);
        assertThatIllegalArgumentException().isThrownBy(() -> CommandFrames.split(hex("00000001 00".repeat(1_025))));
    }

    @ParameterizedTest
    @CsvSource({
        "00000001 06, true",
        "00000009 16 0000000000000009, true",
        "00000001 04, false",
        "00000001 06 00000001 06, false",
        "00000002 06, false",
        "00000000, false"
    })
    void a_query_for_a_lock_is_recognised_only_as_the_one_frame_of_its_batch(String batch, boolean isOnly) {
        assertThat(CommandFrames.isOnly(Kind.QUEUE, hex("ff" + batch).position(1)))
                .isEqualTo(isOnly);
    }

    @Test
    void results_are_read_as_they_were_written() {
        List<CommandFrames.Result> results =
                List.of(new Done(BYTES, 7, 2, false), new Failed(BYTES), new Done(hex(""), 8, 3, true));
        ByteBuffer batch = ByteBuffer.allocate(0);
        for (CommandFrames.Result result : results) {
            batch = CommandFrames.append(batch, result);
        }

        assertThat(CommandFrames.split(batch.flip()))
                .extracting(CommandFrames::readResult)
                .isEqualTo(results);
    }

    @ParameterizedTest
    @ValueSource(strings = {"03 0000000000000007 0000000000000002", "00 0000000000000007 00000000000002"})
    void a_damaged_result_is_refused(String frame) {
        assertThatIllegalArgumentException().isThrownBy(() -> CommandFrames.readResult(hex(frame)));
    }
}
