package io.raftlite.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.replica.Versions;
import java.net.URI;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.Currency;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a later release may do to its types. */
class EvolutionTest {
    private static final Adapter<URI, String> URIS = new Adapter<>(URI.class, String.class, URI::toString, URI::create);

    enum Room {
        SINGLE,
        @Since(4)
        SUITE
    }

    sealed interface Command {}

    sealed interface Paid extends Command {}

    sealed interface Audited extends Command {}

    record Book(
            Map<String, List<Optional<Room>>> rooms,
            @Since(3) URI site,
            int nights) implements Paid, Audited {}

    @Since(2)
    record Extend() implements Paid {}

    static final class Hotel extends TypedMachine<Command, Long, Long> {
        private final Optional<Versions> versions;

        Hotel(Optional<Versions> versions) {
            super(URIS);
            this.versions = versions;
        }

        @Override
        public Optional<Versions> declaredVersions() {
            return versions;
        }

        @Override
        protected Long state() {
            return 0L;
        }

        @Override
        protected void restore(Long state) {}
    }

    record Guest(String name, String email) {}

    @Test
    void command_needs_the_highest_version_in_its_bytes() {
        assertThat(needed(book(Room.SINGLE, "", 0))).isEqualTo(1);
        assertThat(needed(new Extend())).isEqualTo(2);
        assertThat(needed(book(Room.SINGLE, "a:b", 0))).isEqualTo(3);
        assertThat(needed(book(Room.SINGLE, "", 1))).isEqualTo(3);
        assertThat(needed(book(Room.SUITE, "", 0))).isEqualTo(4);
    }

    private static Book book(Room room, String site, int nights) {
        return new Book(Map.of("ann", List.of(Optional.of(room))), URI.create(site), nights);
    }

    private static int needed(Command command) {
        Codec<Command> ofClient = Codec.of(Command.class, URIS);
        assertThat(ofClient.forSnapshots().decode(ofClient.encode(command))).isEqualTo(command);
        return new Hotel(Optional.of(new Versions(1, 4))).versionNeededBy(ofClient.encode(command));
    }

    @Test
    void undeclared_version_is_refused_with_the_declaration_to_write() {
        assertThatThrownBy(() -> TypedMachine.schemaOf(new Hotel(Optional.empty())))
                .hasMessageContainingAll("Room.SUITE", "declares no versions", "new Versions(1, 4)");
        assertThatThrownBy(() -> TypedMachine.schemaOf(new Hotel(Optional.of(new Versions(2, 3)))))
                .hasMessageContainingAll("only up to 3", "new Versions(2, 4)");
    }

    @Test
    void times_and_currencies_are_read_as_they_were_written() {
        record Stay(LocalTime a, LocalDateTime b, OffsetDateTime c, List<YearMonth> d, Currency e) {}
        Stay stay = new Stay(
                LocalTime.MAX,
                LocalDateTime.MIN,
                OffsetDateTime.MAX,
                List.of(YearMonth.of(2026, 1), YearMonth.of(12_345, 12), YearMonth.of(-1, 2)),
                Currency.getInstance("EUR"));
        Codec<Stay> codec = Codec.of(Stay.class);

        assertThat(codec.decode(codec.encode(stay))).isEqualTo(stay);
    }

    @Test
    void zoned_time_is_read_as_it_was_written_under_other_rules() {
        for (String written : List.of(
                "2026-10-25T02:30+01:00[Europe/Berlin]",
                "2026-10-25T02:30+02:00[Europe/Berlin]",
                "2026-03-29T02:30+01:00[Europe/Berlin]",
                "2026-07-01T00:00:01.000000002-03:30[America/Not_Yet]",
                "2026-07-01T00:00Z")) {
            assertThat(Codec.of(ZonedDateTime.class)
                            .decode(Codec.of(String.class).encode(written)))
                    .hasToString(written);
        }
    }

    @Test
    void deque_keeps_its_order_and_is_left_out_while_it_is_empty() {
        record Queued(String name, String email, Deque<Integer> rooms) {}
        Codec<Queued> codec = Codec.of(Queued.class);

        assertThat(codec.decode(codec.encode(new Queued("a", "b", new ArrayDeque<>(List.of(2, 1, 2)))))
                        .rooms())
                .containsExactly(2, 1, 2);
        assertThat(codec.encode(new Queued("a", "b", new ArrayDeque<>())))
                .isEqualTo(Codec.of(Guest.class).encode(new Guest("a", "b")));
    }

    @Test
    void appending_renaming_and_their_rollback_misread_nothing() {
        record Visitor(String fullName, URI email, int nights) {}

        assertThat(misreadings(Guest.class, Visitor.class)).isEmpty();
        assertThat(misreadings(Visitor.class, Guest.class)).isEmpty();
    }

    @Test
    void moved_components_are_named() {
        record Inserted(String name, String phone, String email) {}
        record Swapped(String email, String name) {}
        record Removed(String email) {}

        assertThat(misreadings(Guest.class, Inserted.class))
                .containsExactly("Inserted.email was written as component 2, and is now component 3");
        assertThat(misreadings(Guest.class, Swapped.class)).hasSize(2);
        assertThat(misreadings(Guest.class, Removed.class)).hasSize(1);
    }

    @Test
    void changed_types_are_named_at_any_depth() {
        record Before(Map<String, Optional<Long>> prices, List<String> tags) {}
        record After(Map<String, Optional<Double>> prices, Set<String> tags) {}

        assertThat(misreadings(Before.class, After.class))
                .containsExactly(
                        "After.prices was written as Long, and would be read as Double",
                        "After.tags was written as List<String>, and would be read as Set<String>");
    }

    private static List<String> misreadings(Class<?> written, Class<?> reader) {
        return Codec.of(reader, URIS)
                .schema()
                .misreadings(Codec.of(written, URIS).schema());
    }
}
