package io.raftlite.client.cli;

import io.raftlite.client.text.DisplayText;
import io.raftlite.protocol.StoreBackup;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Makes the note about the keys in a backup that a restore leaves out, because they have a TTL or a lease. */
final class ExpiringKeys {
    /** Counts the keys of a backup on its way to a pipe or a device, which cannot be read again. Closing it leaves that target open. */
    static final class Counter extends OutputStream {
        private final OutputStream target;
        private final OutputStream copy;
        private final CompletableFuture<Optional<String>> note;

        Counter(OutputStream target) throws IOException {
            Pipe pipe = Pipe.open();
            this.target = target;
            this.copy = Channels.newOutputStream(pipe.sink());
            this.note = CompletableFuture.supplyAsync(
                    () -> drain(pipe.source()), task -> new Thread(task, "count-of-keys").start());
        }

        private static Optional<String> drain(Pipe.SourceChannel source) {
            try (InputStream in = Channels.newInputStream(source)) {
                Optional<String> found = ExpiringKeys.note(in);
                in.transferTo(OutputStream.nullOutputStream());
                return found;
            } catch (IOException broken) {
                return Optional.empty();
            }
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int start, int length) throws IOException {
            target.write(bytes, start, length);
            copy.write(bytes, start, length);
        }

        @Override
        public void flush() throws IOException {
            target.flush();
        }

        @Override
        public void close() throws IOException {
            copy.close();
        }

        /** Ends the backup, and returns its note. */
        Optional<String> end() throws IOException {
            close();
            return note.join();
        }
    }

    private ExpiringKeys() {}

    /** Returns the note for a file; empty if it has no such keys, or is not the backup of a store. */
    static Optional<String> note(Path backup) {
        try (InputStream in = Files.newInputStream(backup)) {
            return note(in);
        } catch (IOException gone) {
            // The command has succeeded, and must not be reported as failed.
            return Optional.empty();
        }
    }

    private static Optional<String> note(InputStream backup) {
        try {
            long keys = StoreBackup.countExpiring(backup);
            return keys == 0
                    ? Optional.empty()
                    : Optional.of(
                            "note: a restore leaves out " + DisplayText.count(keys, "key")
                                    + " with a TTL or a lease; an export has such keys: raft-client export --backup FILE --prefix ''");
        } catch (IOException noStore) {
            return Optional.empty();
        }
    }
}
