package io.raftlite.node.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.protocol.Content;
import io.raftlite.protocol.ExportWriter;
import io.raftlite.protocol.Page;
import io.raftlite.protocol.Scan;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import io.raftlite.protocol.StoreTransactionResult;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What version 4 adds to the state machine, and the listings. */
class ExtendedStoreTest {
    private static final Content BINARY = Content.of(new byte[] {(byte) 0xff, 0, (byte) 0xc3});
    private static final int FORMAT_AT = 4;

    /** UTF-16 sorts the surrogates of the emoji before U+E000, and UTF-8 after U+FFFF. */
    private static final List<String> LETTERS = List.of("\0", "/", "/", "0", "a", "\ud83d\ude00", "\ue000", "\uffff");

    private final TestStore store = new TestStore();

    private static Step set(String key, Content value) {
        return new Step(Action.SET, key, value, 0, 0);
    }

    private static ByteBuffer encoded(Step... steps) {
        return new StoreTransaction(List.of(), List.of(steps)).encoded();
    }

    private static Page scan(TestStore store, Scan scan) {
        return Page.decode(store.machine.query(Query.scan(scan)));
    }

    private static Page all(TestStore store) {
        return scan(store, new Scan("", "", Listing.MAX_ITEMS, Set.of()));
    }

    @Test
    void only_what_release_1_5_lacks_needs_version_4() {
        Content replacement = Content.of("\ufffd \u00fc".getBytes(UTF_8));
        Step delete = Step.delete("k");

        assertThat(EquivalentCommands.of(set("k", replacement)))
                .isEqualTo(Command.set("k", "\ufffd \u00fc").encoded());
        assertThat(CommandKind.versionNeededBy(encoded(set("k", replacement), Step.get("k"), delete)))
                .isLessThan(4);
        assertThat(List.of(
                        EquivalentCommands.of(set("k", BINARY)),
                        EquivalentCommands.of(Step.set("a b", "")),
                        EquivalentCommands.of(Step.delete("a=b")),
                        encoded(Step.of(Action.DELETE_PREFIX, "k")),
                        encoded(Step.of(Action.GET_BYTES, "k")),
                        new StoreTransaction(List.of(Condition.ofValue("k", BINARY)), List.of(delete)).encoded(),
                        new StoreTransaction(List.of(Condition.ofVersion("a b", 0)), List.of(delete)).encoded()))
                .allSatisfy(command ->
                        assertThat(CommandKind.versionNeededBy(command)).isEqualTo(4));
    }

    @Test
    void a_transaction_of_the_old_kind_cannot_bring_what_is_new() {
        for (Step step : List.of(set("k", BINARY), Step.set("a b", ""), Step.of(Action.DELETE_PREFIX, "k"))) {
            ByteBuffer command = encoded(step).put(Integer.BYTES, CommandKind.TRANSACTION.code());

            assertThatThrownBy(() -> store.machine.validate(command)).hasMessageContaining("its kind does not allow");
        }
    }

    @Test
    void a_replay_of_set_with_invalid_utf_8_still_stores_nothing() {
        store.execute(set("other", BINARY));

        store.machine.apply(2, ByteBuffer.wrap("SET k=\u00ff".getBytes(ISO_8859_1)));

        assertThat(all(store).items()).extracting(Page.Item::key).containsExactly("other");
    }

    @Test
    void writes_that_differ_have_different_identities_whatever_their_keys() {
        List<Step> steps = List.of(
                Step.set("a=b", "c"),
                Step.set("a", "b=c"),
                Step.delete("a b"),
                Step.delete("a=b"),
                Step.delete("a"),
                Step.of(Action.DELETE_PREFIX, "a"),
                set("a", BINARY),
                Step.set("a", BINARY.base64()));

        assertThat(steps.stream().map(step -> store.machine.identity(encoded(step))))
                .doesNotHaveDuplicates()
                .doesNotContain(store.machine.identity(Command.parse("DEL a b").encoded()));
    }

    @Test
    void a_snapshot_has_the_new_format_only_while_a_value_is_binary() throws IOException {
        store.lease(0, LeaseCommand.open(7, 10_000));
        store.execute(Step.set("a b", "\ufffd"));
        for (Step binary : List.of(
                set("k", BINARY),
                new Step(Action.SET, "k", BINARY, 7, 0),
                new Step(Action.SET, "k", BINARY, 0, 5_000))) {
            store.execute(binary);
            byte[] snapshot = store.snapshot();
            TestStore restored = TestStore.restored(snapshot, 9);

            assertThat(snapshot[FORMAT_AT]).isEqualTo((byte) 2);
            assertThat(all(restored)).isEqualTo(all(store));
            assertThat(all(restored).items().get(1).value()).isEqualTo(BINARY);
            assertThat(restored.snapshot()).isEqualTo(snapshot);

            // A text of the same length overwrites the item in its place.
            store.type(0, "SET k=abc");
            assertThat(store.snapshot()[FORMAT_AT]).isEqualTo((byte) 1);
        }
    }

    @Test
    void invalid_utf_8_in_the_old_format_is_read_as_every_release_reads_it() throws IOException {
        store.execute(set("k", BINARY));
        byte[] snapshot = store.snapshot();
        snapshot[FORMAT_AT] = 1;

        assertThat(TestStore.restored(snapshot, 1).content()).containsExactly("k=\ufffd\0\ufffd");
    }

    @Test
    void a_delete_by_prefix_takes_keys_from_their_leases_and_is_allowed_in_a_full_store() {
        store.lease(0, LeaseCommand.open(7, 10_000));
        store.execute(new Step(Action.SET, "a/1", "", 7, 0), new Step(Action.SET, "a/2", "", 0, 5_000));
        Step delete = Step.of(Action.DELETE_PREFIX, "a/");
        store.changes.clear();

        store.execute(delete, Step.set("a/1", "new"));
        store.lease(0, LeaseCommand.end(7));

        assertThat(store.changes).containsExactly("3 a/1 is gone", "3 a/2 is gone", "3 a/1=new");
        assertThat(store.machine.leases()).isZero();
        assertThat(KeyValueMachine.mayGrow(encoded(delete))).isFalse();
        assertThat(KeyValueMachine.mayGrow(encoded(delete, set("k", BINARY)))).isTrue();
    }

    @Test
    void children_counts_and_deletes_by_prefix_agree_with_a_sorted_set() {
        Random random = new Random(1);
        TreeSet<String> keys = new TreeSet<>();
        for (int i = 0; i < 6_000; i++) {
            String key = word(random, 1 + random.nextInt(6));
            keys.add(key);
            store.execute(Step.set(key, ""));
        }

        for (int round = 0; round < 60; round++) {
            String prefix = word(random, round % 4);
            List<String> below =
                    keys.stream().filter(key -> key.startsWith(prefix)).toList();
            List<String> children = below.stream()
                    .map(key -> {
                        int slash = key.indexOf('/', prefix.length());
                        return slash < 0 ? key : key.substring(0, slash + 1);
                    })
                    .distinct()
                    .toList();

            assertThat(children(prefix)).as(prefix).isEqualTo(children);
            assertThat(count(prefix, Set.of(Scan.Option.COUNT))).isEqualTo(below.size());
            assertThat(count(prefix, Set.of(Scan.Option.COUNT, Scan.Option.CHILDREN)))
                    .isEqualTo(children.size());
            if (round % 4 > 1) {
                StoreTransactionResult result = store.execute(Step.of(Action.DELETE_PREFIX, prefix));
                assertThat(result.items().get(0).version()).isEqualTo(below.size());
                below.forEach(keys::remove);
            }
        }
    }

    private static String word(Random random, int letters) {
        StringBuilder word = new StringBuilder();
        random.ints(letters, 0, LETTERS.size()).forEach(letter -> word.append(LETTERS.get(letter)));
        return word.toString();
    }

    private long count(String prefix, Set<Scan.Option> options) {
        return scan(store, new Scan(prefix, "", 1, options)).count();
    }

    private List<String> children(String prefix) {
        List<String> found = new ArrayList<>();
        Page page;
        do {
            String after = found.isEmpty() ? "" : found.get(found.size() - 1);
            page = scan(store, new Scan(prefix, after, 3, Set.of(Scan.Option.CHILDREN)));
            page.items().forEach(item -> found.add(item.key()));
        } while (page.more());
        return found;
    }

    @Test
    void an_export_has_the_keys_and_their_ttls_of_one_moment() throws IOException {
        store.lease(0, LeaseCommand.open(7, 10_000));
        store.execute(Step.set("a/1", "old"), new Step(Action.SET, "a/2", BINARY, 7, 0), Step.set("b", ""));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ExportWriter lines = new ExportWriter(out, "a/", 2);

        try (StoreView view = store.machine.capture(1_000)) {
            store.type(1_000, "SET a/1=new");
            store.lease(1_000, LeaseCommand.end(7));
            view.export("a/", lines);
            lines.end();
        }

        assertThat(out.toString(UTF_8)).isEqualTo("""
            {"export":1,"prefix":"a/","index":2}
            {"key":"a/1","value":"old"}
            {"key":"a/2","base64":"/wDD","ttlMillis":9000,"leased":true}
            {"end":true,"keys":2}
            """);
    }
}
