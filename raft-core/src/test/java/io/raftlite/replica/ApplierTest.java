package io.raftlite.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.NodeId;
import io.raftlite.Proposal;
import io.raftlite.RaftException;
import io.raftlite.SnapshotMeta;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ApplierTest {
    private final Journal journal = new Talkative();
    private long restoreIndex;
    private final Applier applier = new Applier(journal, Optional.empty(), () -> restoreIndex, SessionMemory.UNLIMITED);
    private long lastIndex;

    @Test
    void retried_command_gets_its_first_result_and_is_not_applied_again() {
        long session = register();
        Applied first = result(new Origin.InSession(session, 1, 0), "a");

        Applied second = result(new Origin.InSession(session, 1, 0), "a");

        assertThat(second).isEqualTo(new Applied(first.result(), first.index(), first.term(), true));
        assertThat(journal.commands).containsExactly("a");
    }

    @Test
    void retried_keyed_command_gets_its_first_result_and_is_not_applied_again() {
        Applied first = result(new Origin.Keyed("k"), "a");

        Applied second = result(new Origin.Keyed("k"), "a");

        assertThat(second).isEqualTo(new Applied(first.result(), first.index(), first.term(), true));
        assertThat(journal.commands).containsExactly("a");
    }

    @Test
    void command_from_before_a_restore_is_neither_acknowledged_nor_applied_again() {
        List<Origin> undone = List.of(new Origin.Keyed("k"), new Origin.InSession(register(), 1, 0));
        undone.forEach(origin -> result(origin, "a"));
        restore();

        for (Origin origin : undone) {
            assertThat(apply(origin, "a").refusal().orElseThrow()).satisfies(ApplierTest::isRestored);
            assertThatThrownBy(() -> applier.storedResult(origin, bytes("a"), new RaftException.Overloaded("full")))
                    .satisfies(ApplierTest::isRestored);
        }
        assertThat(journal.commands).containsExactly("a", "a", "restore");
    }

    @Test
    void restore_and_later_commands_get_their_first_results() {
        restore();
        result(new Origin.Keyed("later"), "a");

        assertThat(result(new Origin.Keyed("restore"), "restore").replayed()).isTrue();
        assertThat(result(new Origin.Keyed("later"), "a").replayed()).isTrue();
    }

    @Test
    void key_without_a_stored_result_counts_as_applied_only_long_after_a_restore() {
        RaftException seen = new RaftException.Rejected(RaftException.Rejected.Reason.ALREADY_SEEN, "it was applied");
        Origin key = new Origin.Keyed("k");
        restore();

        assertThatThrownBy(() -> applier.storedResult(key, bytes("a"), seen)).satisfies(ApplierTest::isRestored);
        apply(entry(Entry.Type.NO_OP, RecentKeys.LONGEST_MILLIS + 1, bytes("")));
        assertThatThrownBy(() -> applier.storedResult(key, bytes("a"), seen)).isSameAs(seen);
    }

    @Test
    void key_from_before_a_restore_stays_doubtful_after_a_jump() {
        RaftException seen = new RaftException.Rejected(RaftException.Rejected.Reason.ALREADY_SEEN, "it was applied");
        restore();

        apply(entry(Entry.Type.NO_OP, 2 * Sessions.IDLE_MILLIS, ByteBuffer.allocate(3 * Long.BYTES)));

        assertThatThrownBy(() -> applier.storedResult(new Origin.Keyed("k"), bytes("a"), seen))
                .satisfies(ApplierTest::isRestored);
    }

    @Test
    void snapshot_remembers_the_last_restore() throws IOException {
        Origin key = new Origin.Keyed("k");
        result(key, "a");
        restore();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        applier.capture(new RecentKeys()).content().writeTo(out);
        Applier other = new Applier(new Journal());
        SnapshotMeta snapshot = new SnapshotMeta(new EntryId(lastIndex, 1), 0, 0, TestReplica.configuration("A"));

        other.restore(snapshot, new ByteArrayInputStream(out.toByteArray()));

        assertThat(apply(other, entry(key.proposal(bytes("a")))).refusal().orElseThrow())
                .satisfies(ApplierTest::isRestored);
    }

    @Test
    void a_command_that_the_backup_has_keeps_its_result_unless_an_earlier_restore_had_undone_it() {
        Origin saved = new Origin.Keyed("saved");
        Origin undone = new Origin.Keyed("undone");
        Origin later = new Origin.Keyed("later");
        long first = result(saved, "a").index();
        result(undone, "b");

        restoreBackupOf(first);
        assertThat(result(saved, "a").replayed()).isTrue();
        assertThat(apply(undone, "b").refusal().orElseThrow()).satisfies(ApplierTest::isRestored);

        restoreBackupOf(first);
        assertThat(result(saved, "a").replayed()).isTrue();

        restoreBackupOf(result(later, "c").index());
        assertThat(result(later, "c").replayed()).isTrue();
        assertThat(apply(undone, "b").refusal().orElseThrow()).satisfies(ApplierTest::isRestored);

        restoreBackupOf(first);
        assertThat(apply(later, "c").refusal().orElseThrow()).satisfies(ApplierTest::isRestored);
    }

    @Test
    void a_backup_gets_the_hashes_of_the_last_keys() {
        Stream.of("a", "b", "c").forEach(key -> result(new Origin.Keyed(key), key));
        RecentKeys inherited = new RecentKeys();

        inherited.addAll(applier.lastKeyHashes(2), 0);

        assertThat(Stream.of("a", "b", "c").filter(key -> inherited.has(KeyHash.of(new Origin.Keyed(key)))))
                .containsExactly("b", "c");
    }

    private void restoreBackupOf(long index) {
        applier.useBackupIndex(() -> index);
        restoreIndex = lastIndex + 1;
        result(new Origin.Keyed("restore" + restoreIndex), "restore");
    }

    private void restore() {
        restoreIndex = lastIndex + 1;
        result(new Origin.Keyed("restore"), "restore");
    }

    private static void isRestored(Throwable refusal) {
        assertThat(((RaftException.Rejected) refusal).isBeforeRestore()).isTrue();
    }

    @Test
    void another_command_with_the_same_key_is_refused_and_does_not_get_the_first_result() {
        Origin key = new Origin.Keyed("k");
        result(key, "a");

        ApplyOutcome other = apply(key, "b");

        assertThat(other.refusal().orElseThrow())
                .hasMessageStartingWith("this idempotency key was used for another command before, at ");
        assertThatThrownBy(() -> applier.storedResult(key, bytes("b"), new RaftException.Overloaded("full")))
                .isInstanceOf(RaftException.Rejected.class);
        assertThat(applier.storedResult(key, bytes("a"), new RaftException.Overloaded("full"))
                        .replayed())
                .isTrue();
        assertThat(journal.commands).containsExactly("a");
    }

    @Test
    void another_command_with_the_same_key_is_refused_after_a_snapshot_too() throws IOException {
        Origin key = new Origin.Keyed("k");
        result(key, "a");
        result(new Origin.Keyed("other"), "b");
        Applier.Captured captured = applier.capture(new RecentKeys());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        captured.content().writeTo(out);
        Applier restored = new Applier(new Journal());
        EntryId last = new EntryId(captured.index(), 1);
        SnapshotMeta snapshot = new SnapshotMeta(last, 0, 0, TestReplica.configuration("A"));

        restored.restore(snapshot, new ByteArrayInputStream(out.toByteArray()));

        assertThatThrownBy(() -> restored.storedResult(key, bytes("b"), new RaftException.Overloaded("full")))
                .hasMessageStartingWith("this idempotency key was used for another command before, at ");
        assertThat(restored.storedResult(key, bytes("a"), new RaftException.Overloaded("full"))
                        .replayed())
                .isTrue();
    }

    @Test
    void anonymous_retried_command_is_applied_again() {
        result(new Origin.Anonymous(), "a");

        result(new Origin.Anonymous(), "a");

        assertThat(journal.commands).containsExactly("a", "a");
    }

    @Test
    void every_command_begins_at_the_start_of_its_buffer() {
        List<Integer> starts = new ArrayList<>();
        Applier noting = new Applier(new Journal() {
            @Override
            public ByteBuffer apply(long index, long timeMillis, ByteBuffer command) {
                starts.add(command.position());
                return ByteBuffer.allocate(1).put(0, command.get(0));
            }
        });
        List<Entry> entries = List.of(
                entry(new Proposal(Entry.Type.REGISTER, ByteBuffer.allocate(0))),
                entry(new Origin.Anonymous().proposal(bytes("a"))),
                entry(new Origin.InSession(1, 1, 0).proposal(bytes("b"))),
                entry(new Origin.Keyed("k").proposal(bytes("c"))));
        List<CompletableFuture<Applied>> results = futures(4);

        noting.apply(entries, results, Runnable::run);

        assertThat(starts).containsExactly(0, 0, 0);
        assertThat(results)
                .extracting(result -> TestReplica.text(result.getNow(null).result()))
                .containsExactly("", "a", "b", "c");
    }

    @Test
    void results_that_are_large_together_are_delivered_in_parts() {
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            entries.add(entry(new Origin.Anonymous().proposal(bytes("x".repeat(300_000)))));
        }
        List<CompletableFuture<Applied>> results = futures(10);
        List<Long> told = new ArrayList<>();

        applier.apply(entries, results, part -> {
            part.run();
            told.add(results.stream().filter(CompletableFuture::isDone).count());
        });

        assertThat(told).containsExactly(4L, 8L, 10L);
    }

    @Test
    void results_stay_as_they_are_though_the_state_machine_uses_its_buffer_again() {
        Applier reusing = new Applier(new Reusing());
        List<Entry> entries = List.of(
                entry(new Origin.Anonymous().proposal(bytes("a"))),
                entry(new Origin.Keyed("k").proposal(bytes("b"))),
                entry(new Origin.Anonymous().proposal(bytes("c"))));
        List<CompletableFuture<Applied>> results = futures(3);

        reusing.apply(entries, results, Runnable::run);
        Applied first = reusing.query(bytes("d"), 0, 1);
        reusing.query(bytes("e"), 0, 1);

        assertThat(results)
                .extracting(result -> TestReplica.text(result.getNow(null).result()))
                .containsExactly("a", "b", "c");
        assertThat(TestReplica.text(first.result())).isEqualTo("d");
    }

    /** Returns its input, always in the same buffer. It implements only one of the two apply methods. */
    private static final class Reusing implements StateMachine {
        private final ByteBuffer result = ByteBuffer.allocate(1);

        @Override
        public ByteBuffer apply(long index, long timeMillis, ByteBuffer command) {
            return result.clear().put(command.get(command.position())).flip();
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return apply(0, 0, query);
        }

        @Override
        public Snapshot snapshot() {
            return Snapshot.of(new byte[0]);
        }

        @Override
        public void restore(InputStream snapshot) {}
    }

    @Test
    void command_of_an_unknown_session_is_refused_and_not_applied() {
        ApplyOutcome result = apply(new Origin.InSession(99, 1, 0), "a");

        assertThat(result.applied()).isEmpty();
        assertThat(result.refusal())
                .hasValueSatisfying(refusal -> assertThat(((RaftException.Rejected) refusal).reason())
                        .isEqualTo(RaftException.Rejected.Reason.SESSION_EXPIRED));
        assertThat(journal.commands).isEmpty();
        assertThat(applier.appliedIndex()).isEqualTo(1);
    }

    @Test
    void result_that_was_too_large_to_be_kept_is_not_given_again() {
        long session = register();
        result(new Origin.InSession(session, 1, 0), "large");

        ApplyOutcome second = apply(new Origin.InSession(session, 1, 0), "large");

        assertThat(second.refusal())
                .hasValueSatisfying(refusal -> assertThat(((RaftException.Rejected) refusal).reason())
                        .isEqualTo(RaftException.Rejected.Reason.ALREADY_SEEN));
        assertThat(journal.commands).containsExactly("large");
    }

    @Test
    void session_expires_by_the_time_of_any_later_entry() {
        long session = register();
        apply(entry(Entry.Type.COMMAND, Sessions.IDLE_MILLIS + 1, bytes("later")));

        ApplyOutcome result = apply(new Origin.InSession(session, 1, 0), "a");

        assertThat(result.refusal()).isPresent();
        assertThat(journal.commands).containsExactly("later");
    }

    @Test
    void state_machine_gets_the_log_time_of_each_command_and_the_index_of_a_snapshot() throws IOException {
        Timed machine = new Timed();
        Applier timed = new Applier(machine);
        List<Entry> entries = List.of(
                entry(Entry.Type.COMMAND, 5, bytes("a")),
                entry(Entry.Type.NO_OP, 7, bytes("")),
                entry(Entry.Type.COMMAND, 9, bytes("b")));

        timed.apply(entries, Collections.nCopies(3, null), results -> {});
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        timed.capture(new RecentKeys()).content().writeTo(snapshot);
        Configuration members = Configuration.ofVoters(List.of(NodeId.of("A")));
        timed.restore(
                new SnapshotMeta(new EntryId(3, 1), 9, 0, members), new ByteArrayInputStream(snapshot.toByteArray()));

        assertThat(machine.calls).containsExactly("1 at 5 ms", "3 at 9 ms", "state of 3");
    }

    private static final class Timed extends Talkative {
        private final List<String> calls = new ArrayList<>();

        @Override
        public ByteBuffer apply(long index, long timeMillis, ByteBuffer command) {
            calls.add(index + " at " + timeMillis + " ms");
            return apply(index, command);
        }

        @Override
        public void restore(long index, InputStream snapshot) {
            calls.add("state of " + index);
        }
    }

    @Test
    void nothing_runs_once_the_state_machine_has_failed() {
        assertThatThrownBy(() -> apply(new Origin.Anonymous(), "explode"))
                .isInstanceOf(Applier.ApplyFailedException.class)
                .hasMessageContaining("(index 1, term 1)")
                .hasMessageContaining("boom");

        assertNothingRuns();
    }

    @Test
    void nothing_runs_once_an_entry_could_not_be_read() {
        Entry malformed = entry(Entry.Type.SESSION_COMMAND, 0, bytes("?"));
        assertThatThrownBy(() -> apply(malformed)).isInstanceOf(Applier.ApplyFailedException.class);

        assertNothingRuns();
    }

    @Test
    void nothing_runs_once_a_snapshot_could_not_be_restored() {
        SnapshotMeta snapshot =
                new SnapshotMeta(new EntryId(5, 1), 0, 0, Configuration.ofVoters(List.of(NodeId.of("A"))));
        assertThatThrownBy(() -> applier.restore(snapshot, new ByteArrayInputStream(new byte[] {9})))
                .isInstanceOf(Applier.ApplyFailedException.class)
                .hasMessageContaining("unknown format 9");

        assertNothingRuns();
    }

    private void assertNothingRuns() {
        assertThatThrownBy(() -> apply(new Origin.Anonymous(), "a")).isInstanceOf(Applier.ApplyFailedException.class);
        assertThatThrownBy(() -> applier.query(bytes("all"), 0, 1)).isInstanceOf(Applier.ApplyFailedException.class);
        assertThatThrownBy(() -> applier.capture(new RecentKeys())).isInstanceOf(Applier.ApplyFailedException.class);
        assertThat(journal.commands).isEmpty();
    }

    @Test
    void snapshot_holds_state_and_sessions_as_they_were_when_captured() throws IOException {
        long session = register();
        Applied first = result(new Origin.InSession(session, 1, 0), "a");
        Applier.Captured captured = applier.capture(new RecentKeys());
        result(new Origin.InSession(session, 2, 0), "b");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        captured.content().writeTo(out);

        Journal other = new Talkative();
        Applier restored = new Applier(other);
        SnapshotMeta snapshot = new SnapshotMeta(
                new EntryId(captured.index(), 1),
                captured.timeMillis(),
                0,
                Configuration.ofVoters(List.of(NodeId.of("A"))));
        restored.restore(snapshot, new ByteArrayInputStream(out.toByteArray()));

        assertThat(restored.appliedIndex()).isEqualTo(2);
        assertThat(other.commands).containsExactly("a");
        lastIndex = 2;
        Entry again = entry(new Origin.InSession(session, 1, 0).proposal(bytes("a")));
        assertThat(apply(restored, again).applied())
                .contains(new Applied(first.result(), first.index(), first.term(), true));
        assertThat(other.commands).containsExactly("a");
    }

    @Test
    void owner_of_a_session_is_in_the_log_and_in_snapshots() throws IOException {
        long open = register();
        long owned = apply(entry(Entry.Type.REGISTER, 0, ByteBuffer.allocate(8).putLong(0, 77)))
                .applied()
                .orElseThrow()
                .index();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        applier.capture(new RecentKeys()).content().writeTo(out);
        Applier restored = new Applier(new Talkative());
        restored.restore(
                new SnapshotMeta(new EntryId(owned, 1), 0, 0, Configuration.ofVoters(List.of(NodeId.of("A")))),
                new ByteArrayInputStream(out.toByteArray()));

        for (Applier each : List.of(applier, restored)) {
            assertThat(each.owner(owned, 1).result().getLong(0)).isEqualTo(77);
            assertThat(each.owner(open, 1).result().getLong(0)).isZero();
            assertThatThrownBy(() -> each.owner(owned + 1, 1)).isInstanceOf(RaftException.Rejected.class);
        }
    }

    private long register() {
        return apply(entry(Entry.Type.REGISTER, 0, bytes("")))
                .applied()
                .orElseThrow()
                .index();
    }

    private Applied result(Origin origin, String command) {
        return apply(origin, command).applied().orElseThrow();
    }

    private ApplyOutcome apply(Origin origin, String command) {
        return apply(entry(origin.proposal(bytes(command))));
    }

    private ApplyOutcome apply(Entry entry) {
        return apply(applier, entry);
    }

    private static ApplyOutcome apply(Applier applier, Entry entry) {
        List<CompletableFuture<Applied>> results = futures(1);
        applier.apply(List.of(entry), results, Runnable::run);
        return results.get(0)
                .handle((applied, refusal) ->
                        new ApplyOutcome(Optional.ofNullable(applied), Optional.ofNullable(refusal)))
                .getNow(null);
    }

    private record ApplyOutcome(Optional<Applied> applied, Optional<Throwable> refusal) {}

    private static List<CompletableFuture<Applied>> futures(int count) {
        return Stream.generate(CompletableFuture<Applied>::new).limit(count).toList();
    }

    private Entry entry(Proposal proposal) {
        return entry(proposal.type(), 0, OriginTest.payload(proposal));
    }

    private Entry entry(Entry.Type type, long timeMillis, ByteBuffer payload) {
        lastIndex++;
        return Entry.of(new EntryId(lastIndex, 1), timeMillis, type, payload);
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the command and the number of commands; for the command "large", a result that is too large to be stored.
     */
    private static class Talkative extends Journal {
        @Override
        ByteBuffer result(String command) {
            return command.equals("large")
                    ? ByteBuffer.allocate(StoredResult.MAX_RESULT_BYTES + 1)
                    : bytes(command + commands.size());
        }
    }
}
