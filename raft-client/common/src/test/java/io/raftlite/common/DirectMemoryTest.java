package io.raftlite.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class DirectMemoryTest {
    private static final int PART = DirectMemory.PART_BYTES;

    private final byte[] bytes = new byte[2 * PART + 10];
    private final List<Integer> parts = new ArrayList<>();
    private final ByteArrayOutputStream written = new ByteArrayOutputStream() {
        @Override
        public synchronized void write(byte[] part, int from, int count) {
            parts.add(count);
            super.write(part, from, count);
        }
    };

    DirectMemoryTest() {
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (i % 251);
        }
    }

    @Test
    void a_channel_gets_one_part_and_the_buffer_advances_by_what_it_took() throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(bytes).position(3);

        int count = DirectMemory.transferPart(buffer, part -> {
            assertThat(part).isEqualTo(ByteBuffer.wrap(bytes, 3, PART));
            part.get(new byte[100]);
            return 100;
        });

        assertThat(count).isEqualTo(100);
        assertThat(DirectMemory.transferPart(buffer, part -> -1)).isEqualTo(-1);
        assertThat(buffer.position()).isEqualTo(103);
    }

    @Test
    void a_thread_of_the_program_writes_small_parts() throws IOException {
        DirectMemory.write(written, bytes, 3, 40_000);

        assertThat(written.toByteArray()).isEqualTo(Arrays.copyOfRange(bytes, 3, 40_003));
        assertThat(parts).containsExactly(16_384, 16_384, 7_232);
    }

    @Test
    void a_buffered_stream_writes_a_large_array_in_parts() throws IOException {
        try (OutputStream out = DirectMemory.buffered(written)) {
            out.write(bytes, 0, 3);
            out.write(bytes, 3, bytes.length - 3);
        }

        assertThat(written.toByteArray()).isEqualTo(bytes);
        assertThat(parts).allMatch(count -> count <= PART);
    }

    @Test
    void a_buffered_stream_reads_a_large_array_in_parts() throws IOException {
        InputStream file = new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] part, int from, int count) {
                parts.add(count);
                return super.read(part, from, count);
            }
        };
        byte[] read = new byte[bytes.length];

        new DataInputStream(DirectMemory.buffered(file)).readFully(read);

        assertThat(read).isEqualTo(bytes);
        assertThat(parts).allMatch(count -> count <= PART);
    }
}
