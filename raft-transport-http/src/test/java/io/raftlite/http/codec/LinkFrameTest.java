package io.raftlite.http.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Envelope;
import io.raftlite.Message;
import io.raftlite.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinkFrameTest {
    private static final Envelope HELLO = new Envelope("c", NodeId.of("A"), NodeId.of("B"), 1, 2, 3);

    private final FrameWriter out = new FrameWriter();
    private final LinkReader in = new LinkReader(frame -> {});

    @Test
    void frames_of_several_channels_come_out_as_they_went_in_however_the_bytes_are_cut() throws MalformedException {
        Message first = new Message.TimeoutNow(HELLO, 4);
        Message second = new Message.ReadIndexRequest(HELLO, 5);
        out.write(LinkFrame.OPEN, 1, new HeaderLines().add("X-Raft-Group", "g").bytes());
        out.write(1, first);
        out.write(LinkFrame.PROBE, 0);
        out.write(1L << 40, second);
        FrameReader messages = new FrameReader(HELLO);
        List<Object> read = new ArrayList<>();

        LinkReader reader = new LinkReader(frame -> {
            read.add(frame.number());
            switch (frame.kind()) {
                case MESSAGE -> read.add(messages.read(frame));
                case OPEN -> read.add(HeaderLines.read(frame.content()).get("X-Raft-Group"));
                default -> read.add(frame.kind());
            }
        });

        for (int i = 0; i < out.sizeBytes(); i++) {
            reader.read(ByteBuffer.wrap(out.array(), i, 1));
        }

        assertThat(read).containsExactly(1L, "g", 1L, first, 0L, LinkFrame.PROBE, 1L << 40, second);
    }

    @Test
    void a_frame_of_a_later_version_is_refused() {
        byte[] later = ByteBuffer.allocate(12).put((byte) 99).array();

        assertThatThrownBy(() -> in.read(ByteBuffer.wrap(later)))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining("the unknown kind 99");
    }

    @Test
    void a_frame_that_is_no_message_is_refused_before_much_of_it_has_come() {
        byte[] large = ByteBuffer.allocate(12)
                .putLong(LinkFrame.OPEN.label(1))
                .putInt((16 << 10) + 1)
                .array();

        assertThatThrownBy(() -> in.read(ByteBuffer.wrap(large)))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining("length 16385");
    }

    @Test
    void a_large_message_is_refused_until_its_sender_is_admitted() throws MalformedException {
        ByteBuffer large =
                ByteBuffer.allocate(12).putLong(0, LinkFrame.MESSAGE.label(1)).putInt(8, 1 << 20);

        assertThatThrownBy(() -> in.read(large.duplicate())).hasMessageContaining("length 1048576");
        in.allowLargeFrames();
        in.read(large);
    }

    @Test
    void a_header_that_comes_twice_is_refused() {
        ByteBuffer twice =
                new HeaderLines().add("X-Raft-To", "A").add("X-Raft-To", "B").bytes();

        assertThatThrownBy(() -> HeaderLines.read(twice)).isInstanceOf(MalformedException.class);
    }
}
