package io.raftlite.client.imports;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.admin.BadPathException;
import io.raftlite.protocol.Content;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ImportReaderTest {
    private static final String EXPORT = """
            {"export":1,"prefix":"","index":7}
            {"key":"ä","value":"{\\"[\\\\"}
            {"end":true,"keys":1}
            """;
    private static final ImportEntry EXPORTED = entry("ä", "{\"[\\");
    private static final Content BINARY = Content.of(new byte[] {(byte) 0xFF});

    private static ImportEntry entry(String key, String value) {
        return new ImportEntry(Content.of(key), Content.of(value), Optional.empty(), false, false);
    }

    private static List<ImportEntry> read(String text) throws IOException {
        return read(text.getBytes(UTF_8));
    }

    private static List<ImportEntry> read(byte[] file) throws IOException {
        List<ImportEntry> entries = new ArrayList<>();
        ImportReader.read(new ByteArrayInputStream(file), "f", entries::add);
        return entries;
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void concatenated_exports_from_windows_are_read(String charset) throws IOException {
        String two = ("\uFEFF" + EXPORT.replace("\n", "\r\n")).repeat(2);

        assertThat(read(two.getBytes(Charset.forName(charset)))).containsExactly(EXPORTED, EXPORTED);
    }

    @Test
    void another_encoding_is_refused_with_its_line() {
        assertThatThrownBy(() -> read(EXPORT.getBytes(ISO_8859_1))).hasMessageStartingWith("f, line 2 is not text");
    }

    @Test
    void bytes_that_are_not_text_are_also_named_between_two_objects() {
        assertThatThrownBy(() -> read("ä".getBytes(ISO_8859_1))).hasMessageStartingWith("f, line 1 is not text");
    }

    @Test
    void an_export_that_is_cut_anywhere_is_refused() {
        for (int length = 0; length < EXPORT.strip().length(); length++) {
            String cut = EXPORT.substring(0, length);

            assertThatThrownBy(() -> read(cut), cut).hasMessageFindingMatch("cut off|is empty");
        }
    }

    @Test
    void lines_without_the_first_and_the_last_keep_bytes_and_ttl() throws IOException {
        assertThat(read("""
                {"key":"a","base64":"/w==","ttlMillis":5000}

                {"value":"","key":"b","ttlMillis":0,"leased":true}
                """))
                .containsExactly(
                        new ImportEntry(Content.of("a"), BINARY, Optional.of(Duration.ofSeconds(5)), false, false),
                        new ImportEntry(
                                Content.of("b"), Content.EMPTY, Optional.of(Duration.ofSeconds(1)), true, false));
    }

    @Test
    void the_output_of_etcd_has_base64_keys_missing_values_and_large_numbers() throws IOException {
        assertThat(read("""
                {"header":{"cluster_id":14841639068965178418,"revision":4},"kvs":[
                {"key":"YQ==","create_revision":2,"mod_revision":2,"version":1,"value":"MQ=="},
                {"key":"Yg==","mod_revision":3},
                {"key":"/w==","mod_revision":4,"value":"/w==","lease":17587862072907194411}],"count":3}
                """))
                .containsExactly(
                        entry("a", "1"),
                        entry("b", ""),
                        new ImportEntry(BINARY, BINARY, Optional.empty(), true, false));
    }

    @Test
    void the_output_of_consul_has_base64_values_and_flags() throws IOException {
        assertThat(read("""
                [{"key": "a", "flags": 0.0, "value": "MQ=="}, {"key": "b/", "flags": 16210313421097356768, "value": ""}]
                """))
                .containsExactly(
                        entry("a", "1"),
                        new ImportEntry(Content.of("b/"), Content.EMPTY, Optional.empty(), false, true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "{\"header\":{\"revision\":1}}", "{\"export\":1}\n{\"end\":true,\"keys\":0}"})
    void an_empty_result_has_no_keys(String file) throws IOException {
        assertThat(read(file)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a=1                                               | 'a' where a JSON object
            {key:"a"}                                         | not valid JSON
            {"key":"a"}                                       | exactly one of
            {"key":"a","value":1}                             | a string in quotes for "value"
            {"key":"","value":"1"}                            | an empty key
            {"key":"a","value":"1","value":"2"}               | twice
            {"key":"a","value":"1","ttl":"5s"}                | unknown field 'ttl'
            {"key":"a","value":"1","ttlMillis":-1}            | a whole number
            {"key":"a","value":"1","ttlMillis":99999999999}   | 365 days
            {"key":"a","value":"\\ud800"}                     | half a surrogate pair
            {"key":"a","base64":"?"}                          | needs base64
            [{"key":"a","value":"true"}]                      | may be text or base64
            [{"key":"a","value":"on"}]                        | needs base64
            [{"key":"a","base64":"MQ=="}]                     | unknown field 'base64'
            [{"key":"a","flags":"n/a"}]                       | a number for "flags"
            [{"export":1}]                                    | an export in an array
            {"export":2}                                      | format 2
            {"export":1}{"export":1}{"end":true,"keys":0}     | cut off
            {"export":1}{"end":true,"keys":1}                 | export of 1 keys, but there are 0
            {"header":{},"kvs":[],"more":true}                | only a part
            {"header":{},"count":3}                           | lists none
            {"header":{},"members":[]}                        | unknown field 'members'
            [[[[[[[[[[[[[[[[[                                 | nested
            """)
    void a_wrong_file_is_refused_with_the_cause(String file, String cause) {
        assertThatThrownBy(() -> read(file))
                .isInstanceOf(BadPathException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void an_error_names_its_line() {
        assertThatThrownBy(() -> read(EXPORT + "{\"key\":1}\n" + EXPORT)).hasMessageStartingWith("f, line 4 ");
    }

    @Test
    void a_file_for_consul_needs_no_flags() throws IOException {
        assertThat(read("[{\"key\":\"a\",\"value\":\"/w==\"},{\"key\":\"b\",\"value\":\"MQ==\"},{\"key\":\"c/\"}]"))
                .extracting(ImportEntry::value)
                .containsExactly(BINARY, Content.of("1"), Content.EMPTY);
    }
}
