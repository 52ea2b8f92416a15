package io.raftlite.typed;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A typed machine describes no secret that a {@code toString()} hides. */
class CommandDescriberTest {
    private sealed interface Command {}

    private sealed interface Credential {}

    private record Password(String text) implements Command, Credential {
        @Override
        public String toString() {
            return "***";
        }
    }

    /** Its method has the modifiers of a generated one, and often its text too. */
    private record Setting(String key, String value) implements Command {
        @Override
        public final String toString() {
            return "Setting[key=" + key + ", value=" + (key.equals("pin") ? "***" : value) + "]";
        }
    }

    private record Box<T>(T content) {
        @SuppressWarnings("unused") // It takes two indexes in the constant pool.
        static final long WIDE_CONSTANT = 1L << 40;
    }

    private record Nested(
            List<Optional<Password>> list, Map<Password, Set<Credential>> map, Box<Password> box, Box<String> last)
            implements Command {}

    private record Token(Password password) {}

    private static final class Plain {}

    private record Adapted(Token token, String user, Plain plain) implements Command {}

    private static final Adapter<?, ?>[] ADAPTERS = {
        new Adapter<>(
                Token.class, String.class, token -> token.password().text(), text -> new Token(new Password(text))),
        new Adapter<>(Plain.class, Password.class, plain -> new Password("sesame"), password -> new Plain())
    };
    private static final Password SECRET = new Password("sesame");

    private final Codec<Command> codec = Codec.of(Command.class, ADAPTERS);
    private final TypedMachine<Command, Long, Long> machine = new TypedMachine<Command, Long, Long>(ADAPTERS) {
        @Override
        protected Long apply(Command command) {
            return 0L;
        }

        @Override
        protected Long state() {
            return 0L;
        }

        @Override
        protected void restore(Long state) {}
    };

    private String describe(Command command) {
        return machine.describeForLog(codec.encode(command).asReadOnlyBuffer()).orElseThrow();
    }

    @Test
    void a_command_shows_its_own_text() {
        assertThat(describe(SECRET)).isEqualTo("***");
    }

    @Test
    void a_final_method_decides_for_each_value() {
        assertThat(describe(new Setting("color", "red"))).contains("red");
        assertThat(describe(new Setting("pin", "1234"))).isEqualTo("Setting[key=pin, value=***]");
    }

    @Test
    void a_record_shows_its_own_text_at_any_depth() {
        Nested nested = new Nested(
                List.of(Optional.of(SECRET)), Map.of(SECRET, Set.of(SECRET)), new Box<>(SECRET), new Box<>("ann"));

        assertThat(describe(nested))
                .isEqualTo("Nested[list=[***], map={***=[***]}, box=Box[content=***], last=Box[content=\"ann\"]]");
    }

    @Test
    void an_adapted_class_shows_its_stored_form_only_if_it_has_no_text() {
        assertThat(describe(new Adapted(new Token(SECRET), "ann", new Plain())))
                .isEqualTo("Adapted[token=Token[password=***], user=\"ann\", plain=***]");
    }

    /** Without a description, the log would show the bytes as text. */
    @Test
    void unreadable_bytes_show_only_their_size() {
        ByteBuffer whole = codec.encode(SECRET);
        for (int length = 0; length < whole.remaining(); length++) {
            assertThat(machine.describeForLog(whole.slice(0, length))).contains("(" + length + " bytes)");
        }
    }
}
