package io.raftlite.http.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Message;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Checks that messages are framed as in every release since 1.0. The file has a frame without its label for each of {@link
 * Samples#ofEachKind}, in hexadecimal digits.
 */
class RecordedFramesTest {
    private static final Path RECORDED = Path.of("src/test/resources/recorded/frames-1.txt");

    @Test
    void each_message_is_written_as_release_1_0_wrote_it() throws Exception {
        List<String> written = new ArrayList<>();
        for (Message message : Samples.ofEachKind()) {
            FrameWriter writer = new FrameWriter();
            writer.write(0, message);
            written.add(HexFormat.of().formatHex(writer.array(), LinkFrame.LABEL_BYTES, writer.sizeBytes()));
        }

        assertThat(written).isEqualTo(Files.readAllLines(RECORDED));
    }

    @Test
    void each_frame_of_release_1_0_is_read_as_it_was_meant() throws Exception {
        List<Message> read = new ArrayList<>();
        for (String frame : Files.readAllLines(RECORDED)) {
            FrameTest.reader(read, new AtomicInteger())
                    .read(ByteBuffer.wrap(HexFormat.of().parseHex("00".repeat(LinkFrame.LABEL_BYTES) + frame)));
        }

        assertThat(read).isEqualTo(Samples.ofEachKind());
    }
}
