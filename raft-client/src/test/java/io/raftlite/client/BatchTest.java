package io.raftlite.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.keys.StoreRequests;
import io.raftlite.protocol.SessionWindow;
import java.net.ProtocolException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The wire format of batches. */
class BatchTest {
    private static final URI NODE = URI.create("http://localhost:1");

    @Test
    void commands_are_frames_with_their_sequence_number_in_a_session_if_they_have_one() {
        byte[] bytes = {(byte) 0xde, (byte) 0xad, (byte) 0xbe, (byte) 0xef};
        ClientRequest batch = ClientRequest.batchOf(List.of(
                ClientRequest.command("SET x=ä"),
                ClientRequest.command(ByteBuffer.wrap(bytes)).inSession(new SessionWindow.Position(12, 5, 4)),
                ClientRequest.command("")));

        ByteBuffer frames = ByteBuffer.wrap(batch.content().orElseThrow().bytes());

        assertThat(take(frames)).containsExactly(0, 'S', 'E', 'T', ' ', 'x', '=', 0xc3, 0xa4);
        assertThat(take(frames))
                .containsExactly(
                        1, 0, 0, 0, 0, 0, 0, 0, 12, 0, 0, 0, 0, 0, 0, 0, 5, 0, 0, 0, 0, 0, 0, 0, 4, 0xde, 0xad, 0xbe,
                        0xef);
        assertThat(take(frames)).containsExactly(0);
        assertThat(frames.remaining()).isZero();
    }

    private static int[] take(ByteBuffer frames) {
        byte[] frame = new byte[frames.getInt()];
        frames.get(frame);
        int[] numbers = new int[frame.length];
        Arrays.setAll(numbers, i -> Byte.toUnsignedInt(frame[i]));
        return numbers;
    }

    @Test
    void responses_that_are_cut_anywhere_or_of_no_kind_are_unreadable() throws Exception {
        byte[] whole = ByteBuffer.allocate(4 + 17 + 1)
                .putInt(18)
                .put((byte) 1)
                .putLong(7)
                .putLong(2)
                .put((byte) 'x')
                .array();
        assertThat(NodeResponse.ofBatch(NODE, ByteBuffer.wrap(whole)))
                .extracting(StoreRequests::applied)
                .containsExactly(new Applied("x", 7, 2, true));

        for (int length = 0; length < whole.length; length++) {
            assertUnreadable(Arrays.copyOf(whole, length));
        }
        byte[] unknown = whole.clone();
        unknown[4] = 9;
        assertUnreadable(unknown);
        byte[] negative = whole.clone();
        negative[0] = -1;
        assertUnreadable(negative);
    }

    private static void assertUnreadable(byte[] body) {
        assertThatThrownBy(() -> NodeResponse.ofBatch(NODE, ByteBuffer.wrap(body)))
                .as(body.length + " bytes")
                .isInstanceOf(ProtocolException.class)
                .hasMessageContaining("unreadable");
    }
}
