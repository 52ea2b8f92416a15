package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeStore;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code submit --txn}. */
class TransactionTextTest {
    private static final String ROUTE = "/api/v1/txn";

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner(node.url());

    @AfterEach
    void close() {
        node.close();
    }

    private int transact(String text, Charset charset, String... more) {
        List<String> arguments = new ArrayList<>(List.of("submit", "--txn", "-"));
        arguments.addAll(List.of(more));
        return cli.with(text.getBytes(charset)).run(arguments.toArray(String[]::new));
    }

    private void respond(int status, String json) {
        node.on(ROUTE, new FakeNode.Response(status, json.replace('\'', '"')));
    }

    @Test
    void lines_are_conditions_and_steps() {
        respond(200, """
            {'success':true,'results':[{'key':'ann','version':9},{'key':'r','version':9},{'key':'cart','deleted':true},\
            {'key':'rate','value':'7','version':3},{'key':'none'}],'index':9}\
            """);

        int exitCode = transact("""
            # ann pays
            IF ann = 100
            if bob is absent\r
              if rate has version 3

            set ann=90
            for 5m set r = "  with blanks  "
            delete cart
            get rate
            get none
            """, StandardCharsets.UTF_8);

        assertThat(exitCode).as(cli.err()).isZero();
        assertThat(FakeStore.transactions(node))
                .containsExactly(new StoreTransaction(
                        List.of(
                                Condition.ofValue("ann", "100"),
                                Condition.ofVersion("bob", 0),
                                Condition.ofVersion("rate", 3)),
                        List.of(
                                Step.set("ann", "90"),
                                new Step(Action.SET, "r", "  with blanks  ", 0, 300_000),
                                Step.delete("cart"),
                                Step.get("rate"),
                                Step.get("none"))));
        assertThat(cli.out()).isEqualTo("rate=7\nnone\n");
    }

    @Test
    void file_may_be_in_utf_16_with_a_mark() {
        respond(200, "{'success':true,'results':[{'key':'ä','version':9}],'index':9}");

        assertThat(transact("\uFEFFset ä = ö\r\n", StandardCharsets.UTF_16LE)).isZero();

        assertThat(FakeStore.transactions(node).getFirst().steps()).containsExactly(Step.set("ä", "ö"));
        assertThat(cli.out()).isEqualTo("OK\n");
    }

    /** No-break spaces come with text copied from web pages, and look like plain spaces. */
    @Test
    void blanks_may_be_of_the_kind_that_breaks_no_line() {
        respond(200, "{'success':true,'results':[{'key':'a','version':9}],'index':9}");

        assertThat(transact("\u00a0set\u00a0a =\u00a0b\u00a0c\u00a0\n\u00a0\n", StandardCharsets.UTF_8))
                .as(cli.err())
                .isZero();

        assertThat(FakeStore.transactions(node))
                .containsExactly(new StoreTransaction(List.of(), List.of(Step.set("a", "b\u00a0c"))));
    }

    @Test
    void failed_condition_shows_what_there_is() {
        respond(412, """
            {'success':false,'type':'urn:raft-lite:problem:compare-failed','title':'','status':412,'detail':'no',\
            'code':'compare-failed','outcome':'applied','retryable':false,'hint':'',\
            'failed':[{'key':'ann','value':'90','version':30},{'key':'bob'}]}\
            """);

        assertThat(transact("if ann = 100\nif bob = 1\nset ann = 0\n", StandardCharsets.UTF_8))
                .isEqualTo(1);

        assertThat(cli.out()).isEqualTo("NO\nann=90\nbob\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "put a = 1 | line 1 is neither a condition nor a step: put a = 1",
                "set a | line 1 is neither a condition nor a step: set a",
                "set a = \"open | line 1: the value \"open is no text in quotes",
                "for ever set a = 1 | line 1: 'ever' is not a duration",
                "for 10ms set a = 1 | line 1: a time to live is 1 second to 365 days, not 10 ms",
                "for 366d set a = 1 | line 1: a time to live is 1 second to 365 days, not 366 d",
                "if a == 1 | line 1: the value '= 1' begins with =",
                "set a ==1 | line 1: the value '=1' begins with =",
                "# nothing | the transaction has no step"
            })
    void wrong_line_is_named_and_nothing_is_sent(String line, String reason) {
        assertThat(transact(line, StandardCharsets.UTF_8)).isEqualTo(2);

        assertThat(cli.err()).contains(reason, "hint: ");
        assertThat(node.received(ROUTE)).isEmpty();
    }
}
