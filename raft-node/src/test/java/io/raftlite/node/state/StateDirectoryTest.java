package io.raftlite.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.replica.DatabaseStore.Replacement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class StateDirectoryTest {
    @TempDir
    Path data;

    private StateDirectory directory;

    @BeforeEach
    void start() throws IOException {
        directory = new StateDirectory(data, new ActiveReaders());
        directory.recover();
        write(directory.current(), "old");
    }

    private static void write(Path database, String name) throws IOException {
        Files.writeString(Files.createDirectories(database).resolve(name), name);
    }

    private void receive(long index) throws IOException {
        Path temporary = directory.temporary();
        write(temporary.resolve(StateDirectory.DATABASE), "new");
        directory.keep(temporary, index);
    }

    @Test
    void a_start_finishes_a_replacement_and_deletes_what_was_unfinished() throws IOException {
        write(directory.current().resolveSibling("next"), "new");
        Path unfinished = directory.temporary();

        directory.recover();

        assertThat(directory.current().toFile().list()).containsExactly("new");
        assertThat(unfinished).doesNotExist();
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    @Tag("jvm")
    void a_start_fsyncs_directories_that_an_earlier_start_has_only_created(@TempDir Path other) throws IOException {
        Path events = other.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            directory.recover();
            recording.dump(events);
        }

        assertThat(RecordingFile.readAllEvents(events))
                .map(event -> Path.of(event.getString("path")).normalize())
                .contains(data, data.resolve(StateDirectory.NAME));
    }

    @Test
    void a_received_state_survives_a_failed_attempt_and_a_start() throws IOException {
        receive(7);
        directory.received(7).orElseThrow().release();
        directory.recover();
        assertThat(directory.current().toFile().list()).containsExactly("old");

        Replacement received = directory.received(7).orElseThrow();
        received.install();
        received.release();

        assertThat(directory.current().toFile().list()).containsExactly("new");
        assertThat(directory.received(7)).isEmpty();
    }

    @Test
    void only_the_received_states_that_the_database_has_reached_are_deleted() throws IOException {
        receive(7);
        receive(10);

        directory.deleteReceived(9);

        assertThat(directory.received(7)).isEmpty();
        assertThat(directory.received(10)).isPresent();
    }
}
