package io.raftlite.node.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.TokenRole;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenFileTest {
    private static final String TOKEN = TokenLine.newToken();
    private static final String OTHER = TokenLine.newToken();
    private static final AccessRights CI = new AccessRights("ci", TokenRole.WRITE, "app/");

    private @TempDir Path directory;
    private Path file;
    private long nanos;
    private Instant now = Instant.parse("2030-06-01T12:00:00Z");

    @BeforeEach
    void name() {
        file = directory.resolve("tokens");
    }

    private static String line(String token) {
        return TokenLine.of(CI, token, Optional.empty()).text();
    }

    private TokenFile open(String text) throws IOException {
        return open(text, StandardCharsets.UTF_8);
    }

    private TokenFile open(String text, Charset charset) throws IOException {
        Files.write(file, text.getBytes(charset));
        return new TokenFile("A", file, () -> nanos, () -> now);
    }

    private static Optional<AccessRights> find(TokenFile tokens, String token) {
        return tokens.find(table -> table.find(token))
                .filter(found -> found.expiredOn().isEmpty())
                .map(TokenFile.Found::rights);
    }

    private static boolean stillGives(TokenFile tokens, String token) {
        return tokens.stillGrants(CI, table -> table.find(token));
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
    }

    @Test
    void a_token_has_the_rights_of_its_line_and_no_other_has() throws IOException {
        TokenFile tokens = open(line(TOKEN));

        assertThat(find(tokens, TOKEN)).contains(CI);
        assertThat(find(tokens, OTHER)).isEmpty();
        assertThat(find(tokens, TOKEN.toUpperCase(Locale.ROOT))).isEmpty();
    }

    @Test
    void an_open_stream_loses_its_rights_with_the_line_or_the_last_day() throws IOException {
        String line = line(TOKEN);
        TokenFile tokens = open(line + " 2030-06-01\n" + line(OTHER));
        assertThat(stillGives(tokens, TOKEN)).isTrue();

        now = now.plus(Duration.ofDays(1));
        assertThat(stillGives(tokens, TOKEN)).isFalse();
        assertThat(stillGives(tokens, OTHER)).isTrue();

        Files.writeString(file, line);
        pass(Duration.ofMillis(500));
        assertThat(stillGives(tokens, TOKEN)).isTrue();
        assertThat(stillGives(tokens, OTHER)).isFalse();

        Files.writeString(file, line.replace("write", "read"));
        pass(Duration.ofMillis(500));
        assertThat(stillGives(tokens, TOKEN)).isFalse();
    }

    @Test
    void a_file_may_be_written_as_people_write_files() throws IOException {
        String line = line(TOKEN);
        String typed =
                "\ufeff# all of them\r\n\r\n \t" + line.replace(" ", "\t ").replace("write", "Write")
                        + " \t# the build\r\n" + "   # " + line(OTHER) + "\r\nold read "
                        + line(OTHER).substring(line(OTHER).indexOf("sha")).toUpperCase(Locale.ROOT);

        for (Charset charset :
                new Charset[] {StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE}) {
            TokenFile tokens = open(typed, charset);

            assertThat(find(tokens, TOKEN)).contains(CI);
            assertThat(find(tokens, OTHER)).contains(new AccessRights("old", TokenRole.READ, ""));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ci",
                "ci HASH",
                "ci TOKEN write",
                "ci write TOKEN",
                "ci write app/ TOKEN",
                "ci write app/ HASH tomorrow",
                "ci write app/ HASH 31/12/2030",
                "ci write app/ HASH 2030-12-31 TOKEN",
                "ci write app/ HASH HASH",
                "ci admin app/ HASH",
                "ci read write app/ HASH",
                "ci read shared/ write app/ admin all HASH",
                "ci write Orders=b HASH",
                "ci write orders=b=c HASH",
                "ci admin orders=app/ HASH",
                "TOKEN/ write HASH",
            })
    void a_wrong_line_is_refused_by_its_number_without_a_word_of_it(String wrong) {
        String hash = line(TOKEN).substring(line(TOKEN).indexOf("sha256:"));

        assertThatThrownBy(() -> open("# first\n" + line(OTHER) + "\n"
                        + wrong.replace("HASH", hash).replace("TOKEN", TOKEN) + "\n"))
                .hasMessageStartingWith("--tokens: " + file + ": line 3 is not of the form NAME ROLE ")
                .message()
                .doesNotContain(TOKEN, hash.substring("sha256:".length()));
    }

    @Test
    void a_token_can_have_several_rules() throws IOException {
        AccessRights rights = new AccessRights(
                "ci",
                List.of(
                        new AccessRights.Rule(TokenRole.READ, "shared/"),
                        new AccessRights.Rule(TokenRole.WRITE, "app/"),
                        new AccessRights.Rule(TokenRole.READ, "")));
        String line = TokenLine.of(rights, TOKEN, Optional.empty()).text();

        assertThat(line).startsWith("ci read shared/ write app/ read sha256:");
        assertThat(find(open(line), TOKEN)).contains(rights);
    }

    @Test
    void a_rule_can_be_for_one_of_several_groups() throws IOException {
        String line = "ci write orders=app/ read orders= admin accounts= read shared/ cert:ci";

        assertThat(TokenLine.parse(line)).map(TokenLine::text).contains(line);
        assertThat(rulesIn("orders", line))
                .containsExactly(
                        new AccessRights.Rule(TokenRole.WRITE, "orders", "app/"),
                        new AccessRights.Rule(TokenRole.READ, "orders", ""),
                        new AccessRights.Rule(TokenRole.READ, "shared/"));
        assertThat(rulesIn("accounts", line))
                .containsExactly(
                        new AccessRights.Rule(TokenRole.ADMIN, "accounts", ""),
                        new AccessRights.Rule(TokenRole.READ, "shared/"));
        assertThat(rulesIn("", line)).containsExactly(new AccessRights.Rule(TokenRole.READ, "shared/"));
    }

    private List<AccessRights.Rule> rulesIn(String group, String line) throws IOException {
        return open(line)
                .find(table -> table.ofCertificate(() -> Set.of("ci")))
                .orElseThrow()
                .rights()
                .in(group)
                .rules();
    }

    @Test
    void a_certificate_has_the_rights_of_a_name_in_it() throws IOException {
        TokenFile tokens = open("ci write app/ cert:ci.example.org 2999-12-31\nops admin cert:ops\n" + line(TOKEN));

        assertThat(tokens.find(table -> table.ofCertificate(() -> Set.of("client", "ci.example.org"))))
                .map(TokenFile.Found::rights)
                .contains(CI);
        assertThat(tokens.find(table -> table.ofCertificate(() -> Set.of("client", "CI", "cert:ops"))))
                .isEmpty();
        assertThat(find(tokens, TOKEN)).contains(CI);
        assertThat(find(tokens, "ops")).isEmpty();
    }

    @Test
    void the_name_in_a_certificate_may_have_blanks_in_quotes() throws IOException {
        String line = "ci write app/ cert:\"build  server 1\" 2999-12-31";

        assertThat(open(line).find(table -> table.ofCertificate(() -> Set.of("build  server 1"))))
                .map(TokenFile.Found::rights)
                .contains(CI);
        assertThat(TokenLine.parse(line)).map(TokenLine::text).contains(line);
        assertThatThrownBy(() -> open("ci write app/ cert:build server"))
                .hasMessageContaining("write cert:\"NAME\"")
                .hasMessageNotContaining("last day");
    }

    @Test
    void a_file_that_lets_nobody_in_or_one_token_twice_is_refused() {
        assertThatThrownBy(() -> open(TOKEN + "\n" + line(TOKEN)))
                .hasMessageContaining("line 1 ")
                .hasMessageContaining("it is a token, which belongs to the client: omit this line")
                .hasMessageNotContaining(TOKEN);
        assertThatThrownBy(() -> open("# none\n")).hasMessageContaining("it has no tokens");
        assertThatThrownBy(() -> open(line(TOKEN) + "\n" + line(TOKEN).replace("ci", "other")))
                .hasMessageContaining("line 2 has the same token or certificate as line 1");
        assertThatThrownBy(() -> TokenFile.open("A", directory)).hasMessageEndingWith("it is a directory");
        assertThatThrownBy(() -> TokenFile.open("A", directory.resolve("none"))).hasMessageContaining("not exist");
    }

    @Test
    void a_token_is_good_until_the_end_of_its_last_day() throws IOException {
        LocalDate lastDay = LocalDate.parse("2030-06-01");
        TokenFile tokens = open(TokenLine.of(CI, TOKEN, Optional.of(lastDay)).text());

        assertThat(tokens.find(table -> table.find(TOKEN)).orElseThrow().expiredOn())
                .isEmpty();
        now = Instant.parse("2030-06-01T23:59:59Z");
        assertThat(tokens.find(table -> table.find(TOKEN)).orElseThrow().expiredOn())
                .isEmpty();
        now = Instant.parse("2030-06-02T00:00:00Z");
        assertThat(tokens.find(table -> table.find(TOKEN)).orElseThrow().expiredOn())
                .contains(lastDay);
    }

    @Test
    void a_new_token_works_at_once_and_one_that_is_gone_a_second_longer() throws IOException {
        TokenFile tokens = open(line(TOKEN));
        Files.writeString(file, line(OTHER));
        assertThat(find(tokens, TOKEN)).contains(CI);

        pass(Duration.ofMillis(100));
        assertThat(find(tokens, OTHER)).contains(CI);
        assertThat(find(tokens, TOKEN)).isEmpty();

        Files.writeString(file, line(TOKEN));
        pass(Duration.ofSeconds(1));
        assertThat(find(tokens, OTHER)).isEmpty();
    }

    @Test
    void a_broken_new_version_changes_nothing() throws IOException {
        TokenFile tokens = open(line(TOKEN));

        for (String broken : new String[] {"", line(OTHER) + "\nbroken"}) {
            Files.writeString(file, broken);
            pass(Duration.ofSeconds(2));

            assertThat(find(tokens, TOKEN)).contains(CI);
            assertThat(find(tokens, OTHER)).isEmpty();
        }
        Files.delete(file);
        pass(Duration.ofSeconds(2));
        assertThat(find(tokens, TOKEN)).contains(CI);
    }

    @Test
    void a_node_with_a_broken_file_still_proves_that_it_is_a_member() throws IOException {
        TokenFile tokens = open(line(TOKEN));
        String proof = TokenFile.table(file).map(TokenTable::proof).orElseThrow();

        Files.writeString(file, line(TOKEN) + "\nweb raed");
        pass(Duration.ofSeconds(2));

        assertThat(tokens.proof()).isEqualTo(proof);
    }

    @Test
    void nodes_with_the_same_tokens_know_each_other_also_while_the_file_changes() throws IOException {
        TokenFile tokens = open(line(TOKEN) + "\n" + line(OTHER));
        String proof = TokenFile.table(file).map(TokenTable::proof).orElseThrow();
        Files.writeString(file, "# in another order\n" + line(OTHER) + "\n" + line(TOKEN));
        assertThat(TokenFile.table(file).map(TokenTable::proof)).contains(proof);
        Files.writeString(file, line(TOKEN));
        String next = TokenFile.table(file).map(TokenTable::proof).orElseThrow();

        pass(Duration.ofMillis(100));
        assertThat(tokens.isProof(next)).isTrue();
        assertThat(tokens.isProof(proof)).isTrue();
        assertThat(tokens.isProof("")).isFalse();
        assertThat(next).isNotEqualTo(proof);
    }

    @Test
    void the_previous_file_is_a_proof_for_one_minute() throws IOException {
        TokenFile tokens = open(line(TOKEN));
        String proof = TokenFile.table(file).map(TokenTable::proof).orElseThrow();
        pass(Duration.ofDays(1));
        tokens.refresh();
        Files.writeString(file, line(OTHER));
        tokens.refresh();
        assertThat(tokens.isProof(proof)).isTrue();

        pass(Duration.ofSeconds(59));
        assertThat(tokens.isProof(proof)).isTrue();
        pass(Duration.ofSeconds(2));
        assertThat(tokens.isProof(proof)).isFalse();
    }

    @Test
    void the_minute_of_the_previous_file_also_passes_at_a_node_that_is_paused() throws IOException {
        TokenFile tokens = open(line(TOKEN));
        String proof = TokenFile.table(file).map(TokenTable::proof).orElseThrow();
        Files.writeString(file, line(OTHER));

        pass(Duration.ofDays(1));

        assertThat(tokens.isProof(proof)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"KEPT\noops", "KEPT oops", "KEPT\nKEPT", "KEPT\n#GONE\noops"})
    void an_invalid_file_revokes_what_it_lacks_once_it_has_stayed_the_same(String edit) throws IOException {
        TokenFile tokens = open(line(TOKEN) + "\n" + line(OTHER));
        Files.writeString(file, edit.replace("KEPT", line(TOKEN)).replace("GONE", line(OTHER)));
        tokens.refresh();

        pass(Duration.ofMillis(4_900));
        assertThat(find(tokens, OTHER)).isPresent();
        pass(Duration.ofMillis(500));
        assertThat(find(tokens, OTHER)).isEmpty();
        assertThat(find(tokens, TOKEN)).contains(CI);

        Files.writeString(file, line(TOKEN) + "\n" + line(OTHER));
        pass(Duration.ofSeconds(1));
        assertThat(find(tokens, OTHER)).isPresent();
    }

    @Test
    void an_empty_or_missing_file_revokes_nothing() throws IOException {
        TokenFile tokens = open(line(TOKEN));
        Files.writeString(file, " \n");
        tokens.refresh();
        pass(Duration.ofMinutes(1));
        assertThat(find(tokens, TOKEN)).isPresent();

        Files.delete(file);
        tokens.refresh();
        pass(Duration.ofMinutes(1));
        assertThat(find(tokens, TOKEN)).isPresent();
    }
}
