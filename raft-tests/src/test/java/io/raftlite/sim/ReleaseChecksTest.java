package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import java.io.InputStream;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReleaseChecksTest {
    private record Release(Optional<Versions> declaredVersions) implements StateMachine {
        @Override
        public Snapshot snapshot() {
            return Snapshot.of(new byte[0]);
        }

        @Override
        public void restore(InputStream snapshot) {}
    }

    @Test
    void a_first_declaration_must_not_call_its_new_version_the_existing_one() {
        Release first = new Release(Optional.empty());

        assertThatThrownBy(() -> ReleaseChecks.requireCompatible(first, new Release(Optional.of(new Versions(2, 2)))))
                .hasMessageContaining("the later one declares 2");
    }
}
