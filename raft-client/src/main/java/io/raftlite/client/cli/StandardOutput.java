package io.raftlite.client.cli;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Standard output that keeps the reason of a failure, unlike a {@link java.io.PrintWriter}. */
final class StandardOutput extends OutputStream {
    private static final int FILE_TYPE = 0170000;
    private static final int PIPE = 0010000;
    private static final int DEVICE = 0020000;
    private static final int SOCKET = 0140000;
    private static final int UNKNOWN = 0;

    private final OutputStream target;
    private final Path path;
    private @Nullable IOException failure;

    /** @param path the path of the file that {@code target} writes to, such as {@code /dev/stdout} */
    StandardOutput(OutputStream target, Path path) {
        this.target = target;
        this.path = path;
    }

    @Override
    public void write(int single) throws IOException {
        write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            target.write(bytes, offset, length);
        } catch (IOException unwritten) {
            failure = unwritten;
            throw unwritten;
        }
    }

    /** Returns why output was lost; empty if none was, or if the reader of a pipe has closed it. */
    Optional<IOException> failure() {
        return failure == null || isPipe() ? Optional.empty() : Optional.of(failure);
    }

    /** Returns whether a write has failed because the reader of a pipe has closed it. */
    boolean isClosedByReader() {
        return failure != null && isPipe();
    }

    /**
     * Returns whether the output is a pipe, which fails only if its reader has closed it. The exception's message
     * depends on the system's language, so it is used only if the file type is unknown.
     */
    boolean isPipe() {
        int type = type(path);
        return type == PIPE
                || type == SOCKET
                || (type == UNKNOWN && String.valueOf(failure).contains("pipe"));
    }

    /** Returns whether the output is a terminal or another device. Windows shows only whether input and output both are. */
    boolean isDevice(boolean isInteractive) {
        return isInteractive || isDevice(path);
    }

    /** Returns whether a file is certainly a terminal or another device. */
    static boolean isDevice(Path file) {
        return type(file) == DEVICE;
    }

    private static int type(Path path) {
        try {
            return (int) Files.getAttribute(path, "unix:mode") & FILE_TYPE;
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException unknown) {
            return UNKNOWN;
        }
    }
}
