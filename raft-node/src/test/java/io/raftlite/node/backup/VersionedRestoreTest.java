package io.raftlite.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.Sum;
import io.raftlite.node.VersionedSum;
import io.raftlite.replica.ApplyContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VersionedRestoreTest {
    @TempDir
    Path directory;

    @Test
    void a_backup_keeps_its_version_through_a_rise_and_a_snapshot_between_its_chunks() throws IOException {
        RestorableMachine first = new RestorableMachine("A", new VersionedSum(false, 4).inMemory(), directory, false);
        first.apply(new ApplyContext(1, 0, 2), RestoreProtocol.begin(Long.BYTES, 2));
        first.apply(
                new ApplyContext(2, 0, 2),
                RestoreProtocol.chunk(1, 0, Sum.number(7).array(), false));
        first.migrate(new ApplyContext(3, 0, 3));
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        first.snapshot().writeTo(snapshot);
        first.close();
        VersionedSum sum = new VersionedSum(false, 4);
        RestorableMachine second = new RestorableMachine("B", sum.inMemory(), directory, false);

        second.restore(new ApplyContext(3, 0, 3), new ByteArrayInputStream(snapshot.toByteArray()));
        second.migrate(new ApplyContext(4, 0, 4));
        second.apply(new ApplyContext(5, 0, 4), RestoreProtocol.chunk(1, Long.BYTES, new byte[0], true));

        assertThat(sum.query(Sum.number(0))).isEqualTo(Sum.number(734));
        assertThat(sum.restored).containsExactly(3, 2);
    }

    @Test
    void only_a_backup_with_a_version_needs_a_rise() {
        assertThat(RestoreProtocol.begin(8, 0)).isEqualTo(RestoreProtocol.begin(8));
        assertThat(RestoreProtocol.versionNeededBy(RestoreProtocol.begin(8))).isEqualTo(1);
        assertThat(RestoreProtocol.versionNeededBy(RestoreProtocol.begin(8, 2))).isEqualTo(2);
    }
}
