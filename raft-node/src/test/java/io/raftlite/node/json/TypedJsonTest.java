package io.raftlite.node.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.RaftException;
import io.raftlite.replica.Versions;
import io.raftlite.typed.Adapter;
import io.raftlite.typed.Since;
import io.raftlite.typed.TypedMachine;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TypedJsonTest {
    sealed interface Command {}

    enum Size {
        SMALL,
        LARGE
    }

    record Point(int x, int y) {}

    record Numbers(long big, BigDecimal exact, double odd, float small, short less, byte least, boolean flag)
            implements Command {}

    @SuppressWarnings("ArrayRecordComponent")
    record Texts(String text, char letter, Size size, Duration time, byte[] bytes, URI link) implements Command {}

    @SuppressWarnings("ArrayRecordComponent")
    record Many(Set<String> names, int[] counts, Map<Long, Optional<Size>> byId, Map<Point, List<Point>> ways)
            implements Command {}

    record Book(
            String guest,
            Optional<String> note,
            @Since(2) int rate,
            @Since(2) String code) implements Command {}

    record Reset() implements Command {}

    /** Its results have the type of its commands, so that each JSON can make a round trip. */
    static final class Echo extends TypedMachine<Command, Command, Long> {
        Echo() {
            super(new Adapter<>(URI.class, String.class, URI::toString, URI::create));
        }

        @Override
        public Optional<Versions> declaredVersions() {
            return Optional.of(new Versions(1, 2));
        }

        @Override
        protected Long state() {
            return 0L;
        }

        @Override
        protected void restore(Long state) {}
    }

    private final Echo machine = new Echo();
    private final TypedJson json = new TypedJson(machine);

    private ByteBuffer command(String text) {
        return json.command(UTF_8.encode(text.replace('\'', '"')));
    }

    private void assertBothWays(Command value, String text) {
        ByteBuffer bytes = machine.commands().encode(value);

        assertThat(command(text)).isEqualTo(bytes);
        assertThat(UTF_8.decode(json.result(bytes)).toString()).isEqualTo(text.replace('\'', '"'));
    }

    @Test
    void numbers_lose_no_digit() {
        assertBothWays(
                new Numbers(
                        Long.MAX_VALUE,
                        new BigDecimal("12345678901234567890.10"),
                        Double.NaN,
                        0.1f,
                        (short) -2,
                        (byte) 3,
                        true),
                "{'Numbers':{'big':9223372036854775807,'exact':12345678901234567890.10,'odd':'NaN','small':0.1,'less':-2,'least':3,'flag':true}}");
    }

    @Test
    void the_empty_last_components_that_the_codec_leaves_out_are_in_the_json() {
        assertBothWays(
                new Numbers(0, BigDecimal.ZERO, 0, 0, (short) 0, (byte) 0, false),
                "{'Numbers':{'big':0,'exact':0,'odd':0.0,'small':0.0,'less':0,'least':0,'flag':false}}");
        assertBothWays(new Book("", Optional.empty(), 0, ""), "{'Book':{'guest':'','note':null,'rate':0,'code':''}}");
        assertBothWays(new Reset(), "{'Reset':{}}");
    }

    @Test
    void texts_bytes_and_adapted_classes_are_strings() {
        assertBothWays(
                new Texts("a\n\u00e4", 'x', Size.LARGE, Duration.ofSeconds(30), new byte[] {-1}, URI.create("a:b")),
                "{'Texts':{'text':'a\\n\u00e4','letter':'x','size':'LARGE','time':'PT30S','bytes':'/w==','link':'a:b'}}");
    }

    @Test
    void a_map_is_an_object_unless_its_keys_have_parts() {
        assertBothWays(
                new Many(
                        Set.of("a", "b"),
                        new int[] {2, 1},
                        Map.of(7L, Optional.empty()),
                        Map.of(new Point(1, 2), List.of())),
                "{'Many':{'names':['a','b'],'counts':[2,1],'byId':{'7':null},'ways':[[{'x':1,'y':2},[]]]}}");
    }

    @Test
    void any_order_and_a_quoted_number_give_the_bytes_of_a_java_client() {
        assertThat(command("\ufeff {'Many':{'ways':[],'byId':{},'counts':['2'],'names':['b','a']}}\r\n"))
                .isEqualTo(machine.commands().encode(new Many(Set.of("a", "b"), new int[] {2}, Map.of(), Map.of())));
    }

    @Test
    void optional_and_later_components_may_be_left_out() {
        assertThat(machine.commands().decode(command("{'Book':{'guest':'ann','code':'x'}}")))
                .isEqualTo(new Book("ann", Optional.empty(), 0, "x"));
        assertThat(machine.versionNeededBy(command("{'Book':{'guest':'ann'}}"))).isOne();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'Book':{}} | at $.Book: the field 'guest' is missing; the fields of Book are [guest, note, rate, code]
            {'Book':{'gust':'a'}} | the field 'gust' is unknown; the fields of Book are [guest, note, rate, code]
            {'Book':{'guest':'a','guest':'b'}} | the field 'guest' is given twice
            {'Bok':{}} | there is no Command 'Bok'; expected an object with exactly one of the fields [Book, Many, Numbers
            {} | exactly one of the fields
            {'Reset':{},'Book':{}} | exactly one of the fields
            {'Book':{'guest':5}} | at $.Book.guest: expected a string (String), but found: number
            {'Book':{'guest':null}} | but found: null
            {'Book':{'guest':'a','rate':1.5}} | at $.Book.rate: this is no Integer
            {'Book':{'guest':'a','rate':2147483648}} | this is no Integer
            {'Book':{'guest':'\\ud83d'}} | Unpaired surrogate
            {'Book':{'guest':'a','rate':'\\u0663'}} | at $.Book.rate: this is no number
            {'Numbers':{'odd':'0x1p3'}} | at $.Numbers.odd: this is no number
            {'Numbers':{'odd':1e999}} | this is no Double
            {'Numbers':{'exact':1e99999999}} | four digits in its exponent
            {'Numbers':{'small':1e39}} | this is no Float
            {'Many':{'byId':{'x':null}}} | at $.Many.byId.x: this is no number
            {'Many':{'byId':{'1':null,'01':null}}} | at $.Many.byId.01: this key is given twice
            {'Many':{'ways':[[{'x':1,'y':2},[]],[{'y':2,'x':1},[]]]}} | this key is given twice
            {'Reset':{}} {} | this is no valid JSON in UTF-8: malformed JSON at line 1
            {Reset:{}} | this is no valid JSON in UTF-8: malformed JSON at line 1
            {'Reset': | this is no valid JSON
            """)
    void wrong_json_is_refused_with_what_is_wrong(String text, String message) {
        assertThatThrownBy(() -> command(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void a_number_that_would_take_long_to_parse_is_refused() {
        assertThatThrownBy(() -> command("{'Numbers':{'exact':'" + "7".repeat(1_001) + "'}}"))
                .hasMessageContaining("at most 1000 characters");
    }

    @Test
    void a_result_that_cannot_be_read_leaves_the_outcome_unknown() {
        ByteBuffer whole = machine.commands().encode(new Book("ann", Optional.empty(), 1, ""));

        assertThatThrownBy(() -> json.result(whole.limit(whole.limit() - 1)))
                .isInstanceOf(RaftException.OutcomeUnknown.class);
    }
}
