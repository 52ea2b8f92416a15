package io.raftlite.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.RecoveredState;
import io.raftlite.typed.TypedMachine;
import io.raftlite.version.Program;
import io.raftlite.version.ProgramGuard;
import io.raftlite.version.ProgramRecord;
import io.raftlite.version.ProgramStore;
import io.raftlite.version.RunRecord;
import io.raftlite.version.Schema;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProgramGuardTest {
    private static final NodeId SELF = NodeId.of("A");
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);
    private static final RecoveredState FRESH = RecoveredState.fresh(Configuration.ofVoters(List.of(SELF)));

    private static final class Records implements ProgramStore {
        private Optional<ProgramRecord> program = Optional.empty();
        private Optional<RunRecord> run = Optional.empty();
        private int durableWrites;

        @Override
        public Optional<ProgramRecord> program() {
            return program;
        }

        @Override
        public Optional<RunRecord> lastRun() {
            return run;
        }

        @Override
        public void store(ProgramRecord next) {
            program = Optional.of(next);
            durableWrites++;
        }

        @Override
        public void store(RunRecord next) {
            run = Optional.of(next);
        }
    }

    /** Its state is the list of the words of a text. */
    private static final class Fixed extends TypedMachine<String, String, List<String>> {
        private final String text;

        Fixed(String text) {
            this.text = text;
        }

        @Override
        protected List<String> state() {
            return List.of(text.split(" "));
        }

        @Override
        protected void restore(List<String> state) {
            throw new AssertionError("a digest restores nothing");
        }
    }

    private final Records records = new Records();

    @Test
    void another_order_of_a_list_is_no_other_state() throws IOException {
        ProgramGuard first = replayed(1, "a a b");
        first.digestFinalState();
        first.close();

        assertThatThrownBy(() -> replayed(1, "b a b")).hasMessageContaining("gives another state");
        assertThat(replayed(2, "b a a").difference()).isEmpty();
    }

    @Test
    void group_is_still_new_after_a_crash_before_its_rise() throws IOException {
        assertThat(start("c", FRESH, 1).isNewGroup()).isTrue();
        assertThat(start("c", log(1), 1).isNewGroup()).isTrue();
    }

    @Test
    void group_from_a_backup_is_never_new() throws IOException {
        assertThat(start("c", FRESH, 0).isNewGroup()).isFalse();
    }

    @Test
    void restarts_of_one_release_need_no_fsync() throws IOException {
        run(FRESH);
        run(log(1));

        assertThat(records.durableWrites).isEqualTo(1);
    }

    @Test
    void last_run_commits_only_the_entry_that_it_has_applied() throws IOException {
        run(FRESH);

        assertThat(start("c", log(1), 1).withKnownCommit(log(1)).commitHint()).isEqualTo(1);
        assertThat(start("c", log(2), 1).withKnownCommit(log(2)).commitHint()).isZero();
        assertThat(start("recovered", log(1), 1).withKnownCommit(log(1)).commitHint())
                .isZero();
    }

    @Test
    void results_of_a_faulty_release_do_not_return_when_its_rollback_is_killed() throws IOException {
        ProgramGuard faulty = start("c", FRESH, 1);
        faulty.applied(log(1).tail().get(0), EMPTY, ByteBuffer.allocate(1));
        faulty.reached(1, false);
        faulty.close();
        ProgramGuard rollback = start("c", log(1), 1, 1);
        rollback.applied(log(1).tail().get(0), EMPTY, EMPTY);
        rollback.reached(1, false);

        ProgramGuard corrected = start("c", log(1), 1);
        corrected.applied(log(1).tail().get(0), EMPTY, EMPTY);

        assertThat(rollback.difference()).isPresent();
        assertThat(corrected.difference()).isEmpty();
    }

    @Test
    void snapshot_of_the_leader_ends_the_comparison_and_begins_the_next() throws IOException {
        run(FRESH);
        ProgramGuard guard = start("c", log(1), 1);

        guard.restored(9);
        guard.reached(9, true);

        assertThat(records.run.orElseThrow().results().marks())
                .extracting(RunRecord.Mark::index)
                .containsExactly(9L);
    }

    @Test
    void state_is_compared_after_a_new_component_but_not_after_a_set_has_become_a_list() throws IOException {
        ProgramGuard first = replayed(1, "ab", Schema.Kind.SET);
        first.digestFinalState();
        first.close();

        assertThatThrownBy(() -> replayed(2, "ba", Schema.Kind.SET, Schema.Kind.MAP))
                .hasMessageContaining("another state");
        assertThat(replayed(2, "ab", Schema.Kind.SET, Schema.Kind.MAP).difference())
                .isEmpty();
        assertThat(replayed(2, "ba", Schema.Kind.LIST).difference()).isEmpty();
    }

    @Test
    void entry_has_not_passed_during_the_replay_or_after_its_warning() throws IOException {
        ProgramGuard first = replayed(2, "80");
        first.digestFinalState();
        first.close();

        assertThat(replayed(2, "80").hasPassed(1)).isTrue();
        ProgramGuard rolledBack = replayed(1, "95");
        assertThat(rolledBack.hasPassed(1)).isFalse();
        assertThat(rolledBack.hasPassed(2)).isTrue();
        run(FRESH);
        assertThat(start("c", log(1), 1).hasPassed(1)).isFalse();
    }

    @Test
    void rise_of_an_earlier_run_passes_only_once_a_digest_has_matched() throws IOException {
        ProgramGuard withoutDigest = replayed(2, "8000");
        withoutDigest.reached(1, true);
        withoutDigest.close();

        ProgramGuard unchecked = replayed(2, "8000");
        unchecked.reached(1, true);
        assertThat(unchecked.hasPassed(1)).isFalse();
        unchecked.digestFinalState();
        unchecked.close();

        assertThat(replayed(2, "8000").hasPassed(1)).isTrue();
    }

    @Test
    void other_state_does_not_become_the_reference_after_its_refusal() throws IOException {
        ProgramGuard guard = replayed(0, "80");
        guard.digestFinalState();
        guard.close();

        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> replayed(0, "95")).hasMessageContaining("gives another state");
        }
        assertThat(replayed(0, "80").difference()).isEmpty();
    }

    @Test
    void state_with_half_of_a_command_gets_no_digest() throws IOException {
        ProgramGuard guard = replayed(1, "half");

        guard.failed();
        guard.digestFinalState();
        guard.close();

        assertThat(records.run.orElseThrow().state()).isEmpty();
    }

    /** Returns the guard of a typed program that has applied the only command. */
    private ProgramGuard replayed(int latest, String state, Schema.Kind... components) throws IOException {
        List<Schema.Part> parts = new ArrayList<>();
        for (Schema.Kind kind : components) {
            parts.add(new Schema.Part("part" + parts.size(), Schema.of(kind, "")));
        }
        Schema.Part type = new Schema.Part("the state", new Schema(Schema.Kind.RECORD, "State", parts));
        Schema schema = new Schema(Schema.Kind.CHOICE, "", List.of(type));
        Program program = new Program(schema, 1, latest, false, Optional.of(TypedMachine.programOf(new Fixed(state))));
        ProgramGuard.Start start = ProgramGuard.Start.read(program, Optional.of(records), 1);
        ProgramGuard guard =
                new ProgramGuard(start, RaftConfig.builder(SELF, "c").build(), log(1), false);
        guard.applied(log(1).tail().get(0), EMPTY, EMPTY);
        guard.reached(1, false);
        return guard;
    }

    private void run(RecoveredState log) throws IOException {
        ProgramGuard guard = start("c", log, 1);
        guard.applied(log(1).tail().get(0), EMPTY, EMPTY);
        guard.reached(1, false);
        guard.close();
    }

    private ProgramGuard start(String cluster, RecoveredState log, long firstIndex) throws IOException {
        return start(cluster, log, firstIndex, 2);
    }

    private ProgramGuard start(String cluster, RecoveredState log, long firstIndex, int latest) throws IOException {
        ProgramGuard.Start start = ProgramGuard.Start.read(
                new Program(Schema.NONE, 1, latest, false, Optional.empty()), Optional.of(records), firstIndex);
        return new ProgramGuard(
                start, RaftConfig.builder(SELF, cluster).incarnation(7).build(), log, false);
    }

    private static RecoveredState log(long term) {
        Entry only = Entry.of(new EntryId(1, term), 0, Entry.Type.COMMAND, EMPTY);
        return new RecoveredState(HardState.INITIAL, 0, FRESH.base(), List.of(), List.of(only.id()), 1, List.of(only));
    }
}
