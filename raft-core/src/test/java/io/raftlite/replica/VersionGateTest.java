package io.raftlite.replica;

import static io.raftlite.replica.TestReplica.B;
import static io.raftlite.replica.TestReplica.bytes;
import static io.raftlite.replica.TestReplica.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Configuration;
import io.raftlite.ConfigurationChange;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.version.AddedCommands;
import io.raftlite.version.Schema;
import io.raftlite.version.VersionPoll.Known;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The version of a group with the voter A, and the learner B whose responses the test gives. */
class VersionGateTest {
    private static final Configuration MEMBERS = Configuration.ofMembers(
            List.of(Member.of(TestReplica.A, "A", Member.Kind.VOTER), Member.of(B, "B", Member.Kind.LEARNER)));
    private static final String ADDED = "\1\0\0\0\6Cancel";
    private static final List<NodeId> LEARNERS = List.of(B, NodeId.of("C"), NodeId.of("D"));
    private static final Map<NodeId, Known> UPGRADED = Map.of(B, new Known(1, 3));

    /** Records the version of each command. Only "old", "arm" and {@link #ADDED} are of version 1, and "arm" sets a timer. */
    private static final class Versioned extends Journal {
        private final Versions versions;

        Versioned(int existing, int latest) {
            this.versions = new Versions(existing, latest);
        }

        @Override
        public Optional<Versions> declaredVersions() {
            return Optional.of(versions);
        }

        @Override
        public int versionNeededBy(ByteBuffer command) {
            return List.of("old", "arm").contains(text(command))
                            || text(command).equals(ADDED)
                    ? 1
                    : 2;
        }

        @Override
        public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
            return apply(entry.index(), bytes(text(command) + "@" + entry.version()));
        }

        @Override
        public void migrate(ApplyContext entry) {
            commands.add("to " + entry.version());
        }

        @Override
        public Optional<ScheduledCommand<ByteBuffer>> scheduledCommand() {
            return Optional.of(new ScheduledCommand<>(0, bytes("fire")))
                    .filter(timer -> commands.contains("arm@1") && !commands.contains("fire@2"));
        }
    }

    private final MemoryStorage storage = new MemoryStorage();
    private final Queue<CompletableFuture<Map<NodeId, Known>>> polls = new ArrayDeque<>();
    private List<Member> lastAsked = List.of();

    private TestReplica start(Journal machine, boolean canAsk) {
        TestReplica member = new TestReplica(
                TestReplica.config().build(), storage.recover(MEMBERS), storage, machine, SessionMemory.UNLIMITED);
        if (canAsk) {
            member.replica.pollVersionsWith(others -> {
                CompletableFuture<Map<NodeId, Known>> poll = new CompletableFuture<>();
                polls.add(poll);
                lastAsked = others;
                return poll;
            });
        }
        member.replica.campaign();
        member.run();
        return member;
    }

    /** Starts the second release on a log of the first. */
    private TestReplica upgraded(boolean canAsk) {
        submit(start(new Journal(), false), "old");
        return start(new Versioned(1, 3), canAsk);
    }

    private static void submit(TestReplica member, String command) {
        var _ = member.submit(command);
        member.run();
    }

    private static CompletableFuture<Applied> raise(TestReplica member, int version) {
        CompletableFuture<Applied> result = new CompletableFuture<>();
        member.replica.raiseVersion(version, result);
        member.run();
        return result;
    }

    private void respond(TestReplica member, Map<NodeId, Known> known) {
        member.run();
        polls.remove().complete(known);
        member.run();
    }

    @Test
    void a_command_raises_the_version_as_far_as_it_needs_and_keeps_its_position() {
        TestReplica member = upgraded(true);

        submit(member, "new");
        submit(member, "old");
        respond(member, UPGRADED);
        submit(member, "new");

        assertThat(member.commands()).containsExactly("old@1", "to 2", "new@2", "old@2", "new@2");
        assertThat(polls).isEmpty();
        assertThat(start(new Versioned(1, 3), true).commands()).isEqualTo(member.commands());
    }

    @ParameterizedTest
    @CsvSource({
        "-1, 0, B does not respond",
        "0, 0, B runs a release without versions",
        "1, 1, B knows only version 1",
        "2, 3, B declares the existing version 2"
    })
    void a_refusal_names_the_member_and_lets_older_commands_pass(int existing, int latest, String reason) {
        TestReplica member = upgraded(true);
        CompletableFuture<Applied> refused = member.submit("new");
        submit(member, "old");

        respond(member, existing < 0 ? Map.of() : Map.of(B, new Known(existing, latest)));

        assertThatThrownBy(() -> refused.getNow(null)).hasMessageContaining(reason);
        assertThat(member.commands()).containsExactly("old@1", "old@1");
    }

    static LongStream seeds() {
        long first = Long.getLong("raft.first", 1);
        return LongStream.range(first, first + 60);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void members_that_change_during_a_rise_count_as_they_are_at_its_end(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Map<NodeId, Known> running = randomReleases(random);
        TestReplica leader = upgraded(true);
        int version = random.nextInt(2, 4);
        CompletableFuture<Applied> rise =
                version == 2 && random.nextBoolean() ? leader.submit("new") : raise(leader, version);
        leader.run();

        for (int round = 0; round < 4 && !polls.isEmpty(); round++) {
            Map<NodeId, Known> responses = new HashMap<>(running);
            responses.keySet().retainAll(lastAsked.stream().map(Member::id).toList());
            for (int changes = round < 3 ? random.nextInt(4) : 0; changes > 0; changes--) {
                addOrRemove(leader, LEARNERS.get(random.nextInt(LEARNERS.size())));
            }
            respond(leader, responses);
        }

        boolean isKnownToAll = LEARNERS.stream()
                .filter(leader.replica.status().configuration()::contains)
                .allMatch(id -> running.getOrDefault(id, Known.NOTHING).latest() >= version);
        String replay = "replay it with -Dtest=VersionGateTest -Draft.first=" + seed;
        assertThat(leader.replica.versionStatus().orElseThrow().inForce())
                .as(replay)
                .isEqualTo(isKnownToAll ? version : 1);
        assertThat(rise).as(replay).isDone();
        assertThat(rise.isCompletedExceptionally()).as(replay).isEqualTo(!isKnownToAll);
    }

    /** Returns what each of the {@link #LEARNERS} knows, except those that are down. */
    private static Map<NodeId, Known> randomReleases(SplittableRandom random) {
        List<Known> older = List.of(Known.NOTHING, new Known(1, 1), new Known(1, 2));
        Map<NodeId, Known> running = new HashMap<>();
        for (NodeId id : LEARNERS) {
            if (random.nextInt(10) > 0) {
                running.put(id, random.nextInt(3) > 0 ? new Known(1, 3) : older.get(random.nextInt(older.size())));
            }
        }
        return running;
    }

    private static void addOrRemove(TestReplica leader, NodeId id) {
        ConfigurationChange.Step step = leader.replica.status().configuration().contains(id)
                ? new ConfigurationChange.Remove(id)
                : new ConfigurationChange.Add(id, id.value(), false);
        CompletableFuture<Applied> changed = new CompletableFuture<>();
        leader.replica.change(ConfigurationChange.of(step), changed);
        leader.run();
        assertThat(changed).isCompleted();
    }

    @Test
    void a_member_that_hangs_delays_only_the_first_command_and_a_request_asks_afresh() {
        TestReplica member = upgraded(true);
        submit(member, "new");
        member.advance(Duration.ofSeconds(3));
        polls.clear();

        CompletableFuture<Applied> second = member.submit("new");
        CompletableFuture<Applied> rise = raise(member, 3);
        assertThat(second).isCompletedExceptionally();
        respond(member, UPGRADED);

        assertThat(rise).isCompleted();
        assertThat(member.commands()).containsExactly("old@1", "to 2", "to 3");
    }

    @Test
    void a_command_asks_the_members_again_only_once_the_one_that_hung_has_sent_a_message() {
        TestReplica member = upgraded(true);
        submit(member, "new");
        member.advance(Duration.ofSeconds(3));
        polls.clear();
        member.advance(Duration.ofMinutes(1));

        CompletableFuture<Applied> refused = member.submit("new");
        submit(member, "old");

        assertThatThrownBy(() -> refused.getNow(null)).hasMessageContaining("B does not respond");
        assertThat(member.commands()).containsExactly("old@1", "old@1");

        member.respondToHeartbeats();
        submit(member, "new");
        respond(member, UPGRADED);

        assertThat(member.commands()).endsWith("to 2", "new@2");
    }

    @Test
    void neither_a_command_nor_a_timer_above_the_latest_version_enters_the_log() {
        TestReplica member = start(new Versioned(1, 1), true);

        CompletableFuture<Applied> refused = member.submit("new");
        member.run();
        assertThatThrownBy(() -> refused.getNow(null)).hasMessageContaining("A knows only version 1");
        submit(member, "arm");
        member.advance(Duration.ofSeconds(1));

        assertThat(member.commands()).containsExactly("arm@1");
        assertThat(member.replica.versionStatus().orElseThrow().neededByTimer()).isEqualTo(2);
    }

    @Test
    void a_command_that_is_too_large_causes_no_rise() {
        TestReplica member = upgraded(true);

        CompletableFuture<Applied> refused =
                member.submit("x".repeat(TestReplica.config().build().maxCommandBytes() + 1));
        member.run();

        assertThat(polls).isEmpty();
        assertThat(refused).isCompletedExceptionally();
    }

    @Test
    void a_late_founder_does_not_take_the_snapshot_of_a_used_group_for_a_new_one() {
        assertThat(upgraded(false).takeSnapshot()).isCompleted();
        AppliedVersion ofFounder = new AppliedVersion(Optional.of(new Versions(1, 3)));

        ofFounder.restored(storage.recover(MEMBERS).base(), 0, false);

        assertThat(ofFounder.hasCommands()).isTrue();
    }

    @Test
    void an_invalid_command_causes_no_rise() {
        submit(upgraded(true), "bad");

        assertThat(polls).isEmpty();
    }

    @Test
    void a_timer_that_is_too_new_waits_for_the_rise() {
        TestReplica member = upgraded(true);
        submit(member, "arm");
        member.advance(Duration.ofSeconds(1));
        assertThat(polls).isEmpty();
        assertThat(member.replica.versionStatus()).contains(new VersionStatus(1, new Versions(1, 3), false, 2));

        var _ = raise(member, 2);
        respond(member, UPGRADED);

        assertThat(member.commands()).containsExactly("old@1", "arm@1", "to 2", "fire@2");
    }

    @Test
    void a_leader_that_cannot_ask_refuses_newer_commands_until_its_program_raises_the_version() {
        TestReplica member = upgraded(false);
        CompletableFuture<Applied> refused = member.submit("new");
        member.run();

        assertThatThrownBy(() -> refused.getNow(null)).hasMessageContaining("call raiseVersion");
        assertThat(raise(member, 4)).isCompletedExceptionally();
        assertThat(raise(member, 2)).isCompleted();
        submit(member, "new");
        assertThat(member.commands()).containsExactly("old@1", "to 2", "new@2");
    }

    @ParameterizedTest
    @CsvSource({"1, 3, old@3", "1, 2, old@2", "0, 0, old@1"})
    void a_new_group_begins_with_the_version_that_all_members_know(int existing, int latest, String first) {
        TestReplica member = start(new Versioned(1, 3), true);
        submit(member, "old");

        respond(member, Map.of(B, new Known(existing, latest)));

        assertThat(member.commands()).endsWith(first);
    }

    @Test
    void a_new_group_takes_no_member_before_its_first_version() {
        TestReplica member = start(new Versioned(1, 3), true);
        CompletableFuture<Applied> added = new CompletableFuture<>();

        member.replica.change(ConfigurationChange.of(new ConfigurationChange.Add(NodeId.of("C"), "C", false)), added);
        member.run();
        assertThat(added).isNotDone();
        respond(member, UPGRADED);

        assertThat(added).isCompleted();
    }

    @Test
    void a_founder_that_stays_away_does_not_leave_a_new_group_with_its_oldest_rules() {
        TestReplica member = start(new Versioned(1, 3), true);
        submit(member, "old");
        respond(member, Map.of());
        assertThat(member.commands()).isEmpty();

        member.advance(Duration.ofSeconds(3));
        respond(member, Map.of());

        assertThat(member.commands()).containsExactly("to 2", "to 3", "old@3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_older_program_halts_after_a_rise_and_continues_once_it_is_upgraded(boolean hasSnapshot) {
        TestReplica member = upgraded(false);
        member.replica.deferSnapshots(true);
        assertThat(raise(member, 3)).isCompleted();
        if (hasSnapshot) {
            assertThat(member.takeSnapshot()).isCompleted();
        }

        assertThat(start(new Journal(), false).replica.halted().orElseThrow())
                .hasMessageContaining("declares no versions");
        assertThat(start(new Versioned(1, 2), false).replica.halted().orElseThrow())
                .hasMessageContaining("knows version 3");
        TestReplica again = start(new Versioned(1, 3), false);
        submit(again, "new");
        assertThat(again.commands()).containsExactly("old@1", "to 2", "to 3", "new@3");
    }

    @Test
    void a_snapshot_from_before_the_first_rise_is_read_by_a_program_without_versions() {
        assertThat(upgraded(false).takeSnapshot()).isCompleted();

        assertThat(start(new Journal(), false).commands()).containsExactly("old@1");
    }

    @Test
    void a_program_that_declares_another_existing_version_halts_at_the_first_rise() {
        TestReplica member = upgraded(false);
        member.replica.deferSnapshots(true);
        assertThat(raise(member, 2)).isCompleted();

        assertThat(start(new Versioned(2, 3), false).replica.halted().orElseThrow())
                .hasMessageContaining("correct its declaredVersions");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commands_before_a_rise_leave_the_log_for_restarts_and_for_new_members(boolean isOfEarlierRun) {
        TestReplica first = upgraded(false);
        first.replica.deferSnapshots(isOfEarlierRun);
        long rise = raise(first, 2).join().index();

        TestReplica member = isOfEarlierRun ? start(new Versioned(1, 3), false) : first;

        assertThat(storage.recover(MEMBERS).base().index()).isGreaterThanOrEqualTo(rise);
        assertThat(member.replica.status().firstIndex()).isGreaterThanOrEqualTo(rise);
    }

    @Test
    void the_rise_of_a_new_group_needs_no_snapshot() {
        submit(start(new Versioned(1, 3), false), "new");

        assertThat(storage.recover(MEMBERS).base().index()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_command_without_since_passes_without_a_rise_once_the_older_member_is_upgraded_or_down(boolean isDown) {
        TestReplica member = upgraded(true);
        member.replica.useSchema(Schema.NONE, new AddedCommands(List.of(new AddedCommands.Command("Cancel", 2))));
        CompletableFuture<Applied> refused = member.submit(ADDED);
        respond(member, Map.of(B, new Known(1, 1)));
        member.advance(Duration.ofSeconds(1));

        submit(member, ADDED);
        submit(member, "old");
        respond(member, isDown ? Map.of() : UPGRADED);
        member.advance(Duration.ofSeconds(1));
        submit(member, ADDED);

        assertThat(refused).isCompletedExceptionally();
        assertThat(member.commands()).containsExactly("old@1", ADDED + "@1", "old@1", ADDED + "@1");
    }

    @Test
    void a_command_without_since_is_refused_while_no_majority_reports_its_version() {
        TestReplica member = new TestReplica(
                TestReplica.config().build(),
                TestReplica.fresh("A", "B", "C"),
                storage,
                new Versioned(1, 3),
                SessionMemory.UNLIMITED);
        member.replica.pollVersionsWith(others -> CompletableFuture.completedFuture(Map.of()));
        member.replica.useSchema(Schema.NONE, new AddedCommands(List.of(new AddedCommands.Command("Cancel", 2))));
        member.replica.markNewGroup(false);
        member.elect();
        member.acceptAppends();

        CompletableFuture<Applied> result = member.submit(ADDED);
        member.run();

        assertThat(result).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("lacks @Since(2)");
    }
}
