package io.raftlite.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.NodeId;
import io.raftlite.Outdated;
import io.raftlite.SnapshotMeta;
import io.raftlite.driver.MemberStorage;
import io.raftlite.driver.SnapshotStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskStorageTest {

    private static final Configuration MEMBERS = Configuration.ofVoters(List.of(NodeId.of("A"), NodeId.of("B")));
    private static final SnapshotMeta SNAPSHOT = new SnapshotMeta(new EntryId(3, 1), 0, 0, MEMBERS);
    private static final Outdated REMOVED = new Outdated(Outdated.Cause.REMOVED, new EntryId(9, 2), 1);

    @TempDir
    Path directory;

    private MemberStorage open(String id) throws IOException {
        return DiskStorage.in(directory.resolve(id)).open("c", NodeId.of(id), MEMBERS);
    }

    @Test
    void the_proof_of_an_outdated_copy_is_kept_until_it_is_deleted() throws IOException {
        try (MemberStorage storage = open("A")) {
            storage.storeOutdated(Optional.of(REMOVED));
        }
        try (MemberStorage storage = open("A")) {
            assertThat(storage.outdated()).contains(REMOVED);
            storage.storeOutdated(Optional.empty());
        }
        try (MemberStorage storage = open("A")) {
            assertThat(storage.outdated()).isEmpty();
        }
    }

    @Test
    void a_damaged_proof_is_not_taken_for_none() throws IOException {
        try (MemberStorage storage = open("A")) {
            storage.storeOutdated(Optional.of(REMOVED));
        }
        Path file = directory.resolve("A/outdated");
        Files.writeString(file, Files.readString(file).replace("index=9", "index=1"));

        assertThatIOException().isThrownBy(() -> open("A")).withMessageContaining("'outdated' is damaged");
    }

    @Test
    void a_peer_takes_the_whole_stream_of_a_snapshot_and_no_part_of_it() throws IOException {
        byte[] state = new byte[200_000];
        try (MemberStorage sender = open("A");
                MemberStorage receiver = open("B")) {
            ((WriteAheadLog) sender.log()).snapshots().save(SNAPSHOT, out -> out.write(state));
            byte[] sent;
            try (SnapshotStream stream = sender.send(SNAPSHOT.last())) {
                sent = stream.readAllBytes();
                assertThat(sent).hasSize((int) stream.sizeBytes());
            }

            assertThatIOException()
                    .isThrownBy(() -> receiver.receive(SNAPSHOT, out -> out.write(sent, 0, sent.length - 1)));
            receiver.receive(SNAPSHOT, out -> out.write(sent));

            try (InputStream content = receiver.log().open(SNAPSHOT)) {
                assertThat(content).hasBinaryContent(state);
            }
        }
    }
}
