package io.raftlite.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PendingRestoreTest {
    private static ByteBuffer chunk(long position, byte[] bytes) {
        return RestoreProtocol.chunk(1, position, bytes, false).position(RestoreProtocol.MARK_BYTES + 1);
    }

    /** Many state machines read like this: the stream of a backup must end for them like any other. */
    @Test
    void a_reader_that_relies_on_available_gets_every_chunk(@TempDir Path directory) throws IOException {
        PendingRestore restore = new PendingRestore(1, 3, 0, directory);
        restore.tryAppend(2, chunk(0, new byte[] {1, 2}));
        restore.tryAppend(3, chunk(2, new byte[0]));
        restore.tryAppend(4, chunk(2, new byte[] {3}));
        ByteArrayOutputStream read = new ByteArrayOutputStream();

        InputStream in = restore.content();
        while (in.available() > 0) {
            read.write(in.read());
        }

        assertThat(read.toByteArray()).containsExactly(1, 2, 3);
        assertThat(in.read()).isEqualTo(-1);
    }
}
