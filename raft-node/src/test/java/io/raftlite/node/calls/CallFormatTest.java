package io.raftlite.node.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.RaftException.Rejected;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The bytes are recorded, because nodes of other versions must be able to read them. */
class CallFormatTest {
    private static final NodeId D = NodeId.of("D");

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static ByteBuffer recorded(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    private static String hex(ByteBuffer bytes) {
        byte[] array = new byte[bytes.remaining()];
        bytes.duplicate().get(array);
        return HexFormat.of().formatHex(array);
    }

    private static void assertCall(Call call, String frame) {
        ByteBuffer body = recorded("01" + frame);

        assertThat(hex(CallWriter.calls(List.of(call)))).isEqualTo(hex(body));
        assertThat(CallReader.calls(body)).containsExactly(call);
    }

    @Test
    void each_kind_of_command_has_its_form() {
        assertCall(new Call.Submit(bytes("ab"), new Origin.Anonymous()), "00000003 00 6162");
        assertCall(
                new Call.Submit(bytes("ab"), new Origin.InSession(7, 2, 1)),
                "0000001b 01 0000000000000007 0000000000000002 0000000000000001 6162");
        assertCall(new Call.Submit(bytes("ab"), new Origin.Keyed("ké")), "00000008 02 0003 6bc3a9 6162");
        assertCall(
                new Call.Submit(bytes("ab"), new Origin.Keyed("ké"), 0x0102),
                "00000010 06 0000000000000102 0003 6bc3a9 6162");
    }

    @Test
    void each_call_of_the_administration_has_its_form() {
        assertCall(new Call.Register(0x0102), "00000009 03 0000000000000102");
        assertCall(new Call.Transfer(D), "00000002 05 44");
        assertCall(new Call.Transfer(NodeId.NONE), "00000001 05");
        assertCall(
                new Call.Change(new ConfigurationChange(
                        List.of(
                                new ConfigurationChange.Add(D, "http://d", true),
                                new ConfigurationChange.Add(NodeId.of("E"), "e", false),
                                new ConfigurationChange.Remove(NodeId.of("F")),
                                new ConfigurationChange.Promote(NodeId.of("G")),
                                new ConfigurationChange.Demote(NodeId.of("H")),
                                new ConfigurationChange.Move(NodeId.of("I"), "i")),
                        9,
                        true)),
                "00000038 04 0000000000000009 01 00 0001 44 0008 687474703a2f2f64 01 0001 45 0001 65"
                        + " 02 0001 46 0000 03 0001 47 0000 04 0001 48 0000 05 0001 49 0001 69");
    }

    private static String reported(CompletableFuture<Applied> result) {
        return result.handle((applied, failure) -> {
                    if (failure instanceof Rejected rejected) {
                        return rejected.reason() + ": " + failure.getMessage();
                    }
                    return failure == null
                            ? hex(applied.result()) + " " + applied.index() + " " + applied.term() + " "
                                    + applied.replayed()
                            : failure.getClass().getSimpleName() + ": " + failure.getMessage();
                })
                .join();
    }

    private static void assertResponse(CompletableFuture<Applied> result, String frame) {
        ByteBuffer body = recorded("01" + frame);

        assertThat(hex(CallWriter.results(List.of(result)))).isEqualTo(hex(body));
        assertThat(reported(CallReader.results(body, 1).get(0))).isEqualTo(reported(result));
    }

    @Test
    void a_response_has_the_result_and_its_position_in_the_log() {
        assertResponse(
                CompletableFuture.completedFuture(new Applied(bytes("ok"), 5, 2, false)),
                "00000013 00 0000000000000005 0000000000000002 6f6b");
        assertResponse(
                CompletableFuture.completedFuture(new Applied(bytes(""), 5, 2, true)),
                "00000011 01 0000000000000005 0000000000000002");
    }

    @Test
    void each_kind_of_failure_comes_back_whole() {
        assertResponse(CompletableFuture.failedFuture(new RaftException.NotLeader(D)), "00000002 02 44");
        assertResponse(CompletableFuture.failedFuture(new RaftException.NotLeader(NodeId.NONE)), "00000001 02");
        assertResponse(CompletableFuture.failedFuture(new RaftException.Overloaded("hm")), "00000003 03 686d");
        assertResponse(
                CompletableFuture.failedFuture(new Rejected(Rejected.Reason.UNSAFE, "a b")),
                "0000000b 04 554e53414645 20 612062");
        assertResponse(CompletableFuture.failedFuture(new RaftException.OutcomeUnknown("hm")), "00000003 05 686d");
        assertResponse(CompletableFuture.failedFuture(new RaftException.NodeStopped("hm")), "00000003 06 686d");
    }

    @Test
    void a_lack_of_resources_has_the_messages_that_release_1_2_recognizes() {
        assertThat(OutOfResourceErrors.MEMORY)
                .hasMessage("the store has used all memory that the smallest member has for it; nothing was done");
        assertThat(OutOfResourceErrors.DISK).hasMessage("the disk of this node, the leader, is full; nothing was done");
    }

    @Test
    void the_resource_that_the_leader_lacks_comes_back() {
        for (RaftException shortage : List.of(OutOfResourceErrors.MEMORY, OutOfResourceErrors.DISK)) {
            ByteBuffer results = CallWriter.results(List.of(CompletableFuture.failedFuture(shortage)));

            assertThat(CallReader.results(results, 1).get(0))
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .havingCause()
                    .isSameAs(shortage);
        }
    }

    @Test
    void every_reason_to_reject_a_call_comes_back() {
        List<CompletableFuture<Applied>> all = Stream.of(Rejected.Reason.values())
                .map(reason -> CompletableFuture.<Applied>failedFuture(new Rejected(reason, "because")))
                .toList();

        List<CompletableFuture<Applied>> read = CallReader.results(CallWriter.results(all), all.size());

        assertThat(read.stream().map(CallFormatTest::reported).collect(Collectors.toList()))
                .isEqualTo(all.stream().map(CallFormatTest::reported).toList());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''                                | the unknown format 0",
                "02                                | the unknown format 2",
                "01                                | no call",
                "01 0000                           | frame 1 is cut short",
                "01 00000000                       | frame 1 is cut short or has a bad length: 0",
                "01 00000005 00 61                 | frame 1 is cut short or has a bad length: 5 with 2 bytes left",
                "01 ffffffff 00 61                 | a bad length: -1",
                "01 00000001 03 00000001 09        | frame 2 is invalid: its kind 9 is unknown",
                "01 00000003 01 0000               | frame 1 is invalid: it is cut short",
                "01 00000019 01 000000000000000000000000000000000000000000000000 | session and a sequence of 1 or"
                        + " above",
                "01 00000004 02 0005 61            | a text in it has the bad length 5",
                "01 00000004 02 0001 ff            | a text in it is not UTF-8",
                "01 0000000a 04 0000000000000000 00 | a change has at least one step",
                "01 00000010 04 0000000000000000 00 09 0001 44 0000 | the step 9 is unknown"
            })
    void what_is_no_call_is_refused_with_a_sentence(String hex, String sentence) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CallReader.calls(recorded(hex)))
                .withMessageContaining(sentence);
    }

    @Test
    void more_calls_than_are_allowed_are_refused() {
        List<Call> many = Stream.<Call>generate(() -> new Call.Register(0))
                .limit(CallReader.MAX_CALLS + 1L)
                .toList();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> CallReader.calls(CallWriter.calls(many)))
                .withMessageContaining("more than 1024");
    }

    @Test
    void results_of_other_calls_are_refused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CallReader.results(recorded("01"), 1))
                .withMessageContaining("1 calls have 0 results");
    }
}
