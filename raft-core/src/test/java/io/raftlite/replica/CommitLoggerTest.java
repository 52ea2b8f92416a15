package io.raftlite.replica;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.turbo.MarkerFilter;
import ch.qos.logback.core.read.ListAppender;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.Proposal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** The log lines for committed entries. */
@Tag("jvm")
class CommitLoggerTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(Replica.class);
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();
    private final TestReplica leader = TestReplica.leader(TestReplica.config().build(), new MemoryStorage());
    private long now;
    private final CommitLogger commits =
            new CommitLogger("A", false, new Journal(), () -> now, leader.replica::status, LogLimit.NONE);

    @BeforeEach
    void listen() {
        events.start();
        logger.addAppender(events);
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void stopListening() {
        logger.setLevel(null);
        logger.detachAppender(events);
    }

    @Test
    void entries_beyond_a_shared_limit_are_logged_as_a_range_when_that_allows_it() {
        CommitLogger commits =
                new CommitLogger("A", false, new Journal(), () -> now, leader.replica::status, new LogLimit() {
                    @Override
                    public int takeLines(int entries) {
                        return 1;
                    }

                    @Override
                    public long reserveRange() {
                        return 2_000_000_000;
                    }
                });

        commits.committed(entries(1, 3));
        commits.tick(1_999_999_999);
        assertThat(events.list).hasSize(1);

        commits.tick(2_000_000_000);
        assertThat(events.list.get(1).getFormattedMessage()).endsWith("index=2..3 (2 entries)");
    }

    @Test
    void short_text_is_logged_whole() {
        assertThat(logged("SET x=100")).isEqualTo("SET x=100");
        assertThat(logged("v".repeat(80))).isEqualTo("v".repeat(80));
        assertThat(logged("two\nlines\u001b[2J\u202e~")).isEqualTo("two↵lines‹1B›[2J‹202E›~");
    }

    @ParameterizedTest
    @ValueSource(ints = {81, 320, 321, 5_000})
    void long_text_is_cut_after_eighty_characters(int length) {
        assertThat(logged("v".repeat(length))).isEqualTo("v".repeat(80) + "…");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ä", "☃"})
    void cut_within_a_character_does_not_make_a_text_bytes(String character) {
        assertThat(logged("." + character.repeat(400))).isEqualTo("." + character.repeat(79) + "…");
    }

    @Test
    void character_of_two_halves_is_logged_whole_or_not_at_all() {
        assertThat(logged("." + "𝄞".repeat(200))).isEqualTo("." + "𝄞".repeat(39) + "…");
    }

    @Test
    void bytes_that_are_no_text_are_counted() {
        assertThat(logged(new Origin.Anonymous(), new byte[] {'a', -1, 'b'})).isEqualTo("(3 bytes)");
        assertThat(logged(new Origin.InSession(1, 1, 0), new byte[] {-1, -1})).isEqualTo("(2 bytes)");
    }

    @Test
    void command_is_logged_without_its_session_or_key() {
        byte[] command = "INCR n".getBytes(StandardCharsets.UTF_8);

        assertThat(logged(new Origin.InSession(7, 3, 2), command)).isEqualTo("INCR n");
        assertThat(logged(new Origin.Keyed("☃".repeat(128)), command)).isEqualTo("INCR n");
    }

    @Test
    void long_command_behind_a_long_key_is_cut_like_any_other() {
        byte[] command = "v".repeat(1_000).getBytes(StandardCharsets.UTF_8);

        assertThat(logged(new Origin.Keyed("☃".repeat(128)), command)).isEqualTo("v".repeat(80) + "…");
    }

    @Test
    void size_alone_is_logged_where_the_text_of_commands_is_denied() {
        MarkerFilter denial = new MarkerFilter();
        denial.setMarker("COMMAND_TEXT");
        denial.setOnMatch("DENY");
        denial.start();
        byte[] command = "SET x=secret".getBytes(StandardCharsets.UTF_8);
        logger.getLoggerContext().addTurboFilter(denial);
        try {
            assertThat(logged("SET x=secret")).isEqualTo("(12 bytes)");
            assertThat(logged(new Origin.InSession(7, 3, 2), command)).isEqualTo("(12 bytes)");
            assertThat(logged(new Origin.Keyed("key"), command)).isEqualTo("(12 bytes)");
        } finally {
            logger.getLoggerContext().getTurboFilterList().remove(denial);
        }
    }

    @Test
    void description_of_the_machine_is_cut_and_escaped_and_may_fail() {
        assertThat(described(false, () -> "a\n".repeat(500))).isEqualTo("a↵".repeat(100) + "…");
        assertThat(described(true, () -> "secret")).isEqualTo("(3 bytes)");
        assertThat(described(false, () -> null)).startsWith("(3 bytes; describeForLog threw");
    }

    private String described(boolean hides, Supplier<String> description) {
        Journal machine = new Journal() {
            @Override
            public Optional<String> describeForLog(ByteBuffer command) {
                return Optional.of(description.get());
            }
        };
        return new CommitLogger("A", hides, machine, () -> now, leader.replica::status, LogLimit.NONE)
                .text(Entry.of(new EntryId(2, 1), 0, Entry.Type.COMMAND, ByteBuffer.allocate(3)));
    }

    @Test
    void size_alone_is_logged_by_a_replica_that_hides_commands() {
        CommitLogger discreet =
                new CommitLogger("A", true, new Journal(), () -> now, leader.replica::status, LogLimit.NONE);
        ByteBuffer command = ByteBuffer.wrap("SET x=secret".getBytes(StandardCharsets.UTF_8));

        assertThat(discreet.text(Entry.of(new EntryId(2, 1), 0, Entry.Type.COMMAND, command)))
                .isEqualTo("(12 bytes)");
    }

    // The commit logger runs on the loop's thread, where an exception would stop the node without naming the entry.
    @ParameterizedTest
    @EnumSource(
            value = Entry.Type.class,
            names = {"SESSION_COMMAND", "KEYED_COMMAND"})
    void entry_that_cannot_be_read_is_logged_all_the_same(Entry.Type type) {
        Entry entry = Entry.of(new EntryId(2, 1), 0, type, ByteBuffer.wrap(new byte[] {0, 9, 1}));

        assertThat(commits.text(entry)).isEqualTo("(3 bytes that are no " + type + ")");
    }

    @Test
    void beyond_a_hundred_lines_a_second_a_line_has_a_range_and_no_index_is_skipped() {
        commits.committed(entries(1, 99));
        commits.committed(entries(100, 150));
        commits.committed(entries(151, 151));
        assertThat(lines()).hasSize(100).endsWith("index=100 term=1 (no-op)");

        now = 100_000_000;
        commits.tick(now);

        assertThat(lines()).hasSize(101).endsWith("index=101..151 (51 entries)");
        assertThat(commits.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void range_that_is_open_when_a_second_begins_is_logged_before_lines_come_again() {
        commits.committed(entries(1, 101));
        now = 1_000_000_000;

        commits.committed(entries(102, 103));
        commits.committed(entries(104, 104));

        assertThat(lines()).hasSize(102).endsWith("index=101..103 (3 entries)", "index=104 term=1 (no-op)");
    }

    private static List<Entry> entries(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(index -> Entry.of(new EntryId(index, 1), 0, Entry.Type.NO_OP, ByteBuffer.allocate(0)))
                .toList();
    }

    private List<String> lines() {
        return events.list.stream()
                .map(event -> event.getFormattedMessage().replaceFirst(".* \\[COMMIT] ", ""))
                .toList();
    }

    private String logged(String command) {
        return logged(new Origin.Anonymous(), command.getBytes(StandardCharsets.UTF_8));
    }

    private String logged(Origin origin, byte[] command) {
        Proposal proposal = origin.proposal(ByteBuffer.wrap(command));
        return commits.text(Entry.of(new EntryId(2, 1), 0, proposal.type(), OriginTest.payload(proposal)));
    }
}
