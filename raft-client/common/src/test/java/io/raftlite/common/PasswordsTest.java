package io.raftlite.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PasswordsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "http://me:secret@a:1|http://a:1",
                "http://a:1,https://me:s/e,c@ret@b:2/path|http://a:1,https://b:2/path",
                "me:secret@a:1 B=http://me:secret@b:2|a:1 B=http://b:2",
                "/srv/raft@1/data|/srv/raft@1/data"
            })
    void only_names_and_passwords_are_hidden(String text, String shown) {
        assertThat(Passwords.hideInAddresses(text)).isEqualTo(shown);
    }

    @Test
    void a_text_that_only_looks_like_an_address_stays() {
        assertThat(Passwords.hide("no key 'user:ann@example.com' at http://me:secret@a:1"))
                .isEqualTo("no key 'user:ann@example.com' at http://a:1");
    }
}
