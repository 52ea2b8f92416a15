package io.raftlite.client.imports;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/** Reports how many bytes of a stream have been read. Closing it leaves that stream open. */
public final class ReportingInput extends InputStream {
    private final InputStream in;
    private final LongConsumer listener;
    private long bytes;

    public ReportingInput(InputStream in, LongConsumer listener) {
        this.in = in;
        this.listener = listener;
    }

    @Override
    public int read() throws IOException {
        int one = in.read();
        bytes += one < 0 ? 0 : 1;
        return one;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        int count = in.read(into, offset, length);
        bytes += Math.max(0, count);
        listener.accept(bytes);
        return count;
    }
}
