package io.raftlite.node.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.protocol.BinaryFields;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandFormatterTest {
    private static final long LEASE = 0x0abc_def0_1234_5678L;
    private static final String NONE = "no description";

    private static String describe(ByteBuffer command) {
        return new KeyValueMachine().describeForLog(command).orElse(NONE);
    }

    private static ByteBuffer transaction(Step... steps) {
        return new StoreTransaction(List.of(), List.of(steps)).encoded();
    }

    @Test
    void a_text_command_needs_no_description() {
        assertThat(describe(Command.set("x", "1").encoded())).isEqualTo(NONE);
    }

    @Test
    void a_transaction_shows_each_kind_of_condition() {
        List<Condition> conditions = List.of(
                Condition.ofValue("a", "1"),
                new Condition("b", StoreTransaction.Test.DIGEST, Content.of("f00d"), List.of()),
                Condition.ofVersion("c", 7),
                new Condition("d", StoreTransaction.Test.OTHER_VERSION, Content.EMPTY, List.of(0L, 9L)));

        assertThat(describe(new StoreTransaction(conditions, List.of(Step.delete("a"))).encoded()))
                .isEqualTo(
                        "TXN if a=\"1\" and b sha256=\"f00d\" and c version in [7] and d version not in [0, 9] then DELETE a");
    }

    @Test
    void a_transaction_shows_each_kind_of_step() {
        ByteBuffer command = transaction(
                new Step(Action.SET, "a", "1", 0, 5_000),
                new Step(Action.APPEND, "q/", Content.of(new byte[] {-1, 0}), LEASE, 0),
                Step.get("b"),
                Step.of(Action.GET_BYTES, "c"),
                Step.of(Action.DELETE_PREFIX, ""));

        assertThat(describe(command))
                .isEqualTo(
                        "TXN SET a=\"1\" ttl=5000ms, APPEND q/=(2 bytes) lease=0abc…, GET b, GET_BYTES c, DELETE_PREFIX \"\"");
        assertThat(command.position()).isZero();
    }

    @Test
    void a_lease_is_named_by_too_few_digits_to_revoke_it() {
        assertThat(describe(LeaseCommand.open(LEASE, 9_000))).isEqualTo("LEASE open 0abc… ttl=9000ms");
        assertThat(describe(LeaseCommand.renew(List.of(LEASE, Long.MAX_VALUE)))).isEqualTo("LEASE renew 0abc…, 7fff…");
        assertThat(describe(LeaseCommand.renew(List.of()))).isEqualTo("LEASE expire");
        assertThat(describe(LeaseCommand.end(LEASE))).isEqualTo("LEASE revoke 0abc…");
    }

    @Test
    void the_commands_of_a_restore_name_their_load() {
        ByteBuffer batch = BinaryFields.of((byte) 2, out -> {
            out.writeLong(4);
            out.write(new byte[30]);
        });

        assertThat(describe(OldLoad.begin())).isEqualTo("LOAD begin");
        assertThat(describe(batch)).isEqualTo("LOAD batch id=4 (30 bytes)");
        assertThat(describe(OldLoad.end(4, 2))).isEqualTo("LOAD end id=4 keys=2");
        assertThat(describe(OldLoad.endIfEmpty(4, 2))).isEqualTo("LOAD end if empty id=4 keys=2");
        assertThat(describe(OldLoad.endBesideLeases(4, 2))).isEqualTo("LOAD end beside leases id=4 keys=2");
        assertThat(describe(Load.abandon(4))).isEqualTo("LOAD abandon id=4");
        assertThat(describe(StoreReplacement.announcement())).isEqualTo("RESTORE announce");
    }

    @Test
    void a_long_value_is_cut_between_characters_and_leaves_space_for_the_next_step() {
        assertThat(describe(transaction(Step.set("a", "x" + "😀".repeat(10_000)), Step.delete("b"))))
                .isEqualTo("TXN SET a=\"x" + "😀".repeat(39) + "…\", DELETE b");
    }

    @Test
    void the_end_of_a_long_command_is_not_read() {
        List<Long> numbers = Collections.nCopies(1_000, LEASE);
        Condition versions = new Condition("a", StoreTransaction.Test.VERSION, Content.EMPTY, numbers);

        for (ByteBuffer command : List.of(
                LeaseCommand.renew(numbers),
                new StoreTransaction(List.of(versions), List.of()).encoded(),
                new StoreTransaction(List.of(), Collections.nCopies(1_000, Step.delete("a"))).encoded())) {
            assertThat(describe(command.limit(500))).hasSize(201).endsWith("…");
        }
    }

    @Test
    void a_damaged_or_unknown_command_has_no_description() {
        ByteBuffer command = transaction(Step.set("a", "1"));

        for (int bytes = 0; bytes < command.limit(); bytes++) {
            assertThat(describe(command.slice(0, bytes))).isEqualTo(NONE);
        }
        assertThat(describe(BinaryFields.of((byte) 9, out -> out.write(new byte[16]))))
                .isEqualTo(NONE);
        assertThat(describe(BinaryFields.of((byte) 99, out -> {}))).isEqualTo(NONE);
    }
}
