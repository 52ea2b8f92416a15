package io.raftlite.client.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.common.Invisible;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DisplayTextTest {
    private static final String TEXT = "a\u001b[2J\u202eb\u0007\nc\t\ud83d\ude00\ud83d";

    @Test
    void characters_that_change_what_people_see_are_visible() {
        assertThat(Invisible.inLine(TEXT)).isEqualTo("a‹1B›[2J‹202E›b‹07›↵c‹09›\ud83d\ude00‹D83D›");
        assertThat(Invisible.inText(TEXT)).isEqualTo("a‹1B›[2J‹202E›b‹07›\nc\t\ud83d\ude00‹D83D›");
        assertThat(Invisible.inJson("{\"a\":\"\u202e\u009b\"}")).isEqualTo("{\"a\":\"\\u202e\\u009b\"}");
    }

    @Test
    void an_invisible_character_of_two_units_keeps_its_value_in_json() {
        String tag = Character.toString(0xE0041);

        assertThat(Invisible.inJson("\"" + tag + "\"")).isEqualTo("\"\\udb40\\udc41\"");
        assertThat(Invisible.inLine(tag)).isEqualTo("‹E0041›");
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "http://localhost:5000, http://localhost:5000",
                "app/käse, app/käse",
                "\"\", ''",
                "two words, 'two words'",
                "$(reboot), '$(reboot)'",
                "it's, 'it'\\''s'"
            })
    void a_word_for_a_shell_is_in_quotes_if_it_needs_them(String word, String expected) {
        assertThat(DisplayText.shellQuoted(word)).isEqualTo(expected);
    }
}
