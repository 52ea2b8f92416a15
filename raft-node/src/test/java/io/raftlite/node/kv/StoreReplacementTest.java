package io.raftlite.node.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.protocol.Content;
import io.raftlite.protocol.StoreBackup.Header;
import io.raftlite.replica.ApplyContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StoreReplacementTest {
    private static final long LEASE = 7;

    private final List<String> changes = new ArrayList<>();
    private final Keyspace keys = new Keyspace((index, key, value) -> changes.add(key + "=" + value));

    @BeforeEach
    void fill() {
        keys.leases().open(LEASE, 1000, 0);
        keys.put(1, "changed", Content.of("old"), 0);
        keys.put(1, "gone", Content.of("old"), 0);
        keys.put(1, "lock", Content.of("x".repeat(1000)), LEASE);
        keys.put(1, "same", Content.of("same"), 0);
        keys.put(1, "taken", Content.of("old"), LEASE);
        changes.clear();
    }

    private static byte[] backup(String... pairs) throws IOException {
        ItemTree values = new ItemTree();
        for (int i = 0; i < pairs.length; i += 2) {
            values.put(PackedItem.of(pairs[i], new Value(pairs[i + 1], 99)));
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StoreFormat.write(values, new Header(values.size(), false), new DataOutputStream(out));
        return out.toByteArray();
    }

    private void replace(boolean onlyIfEmpty, long maxBytes, byte[] backup) throws IOException {
        StoreReplacement.apply(
                () -> StoreReplacement.content(
                        onlyIfEmpty, maxBytes, OptionalLong.empty(), new ByteArrayInputStream(backup)),
                new ApplyContext(5, 0, 4),
                keys,
                bytes -> {});
    }

    @Test
    void keys_of_leases_stay_and_only_differences_are_reported() throws IOException {
        replace(false, 9000, backup("added", "new", "changed", "new", "same", "same", "taken", "new"));

        assertThat(changes).containsExactly("added=new", "changed=new", "gone=null", "taken=new");
        assertThat(keys.get("gone")).isNull();
        assertThat(keys.get("same")).isEqualTo(new Value("same", 5));
        assertThat(keys.get("taken")).isEqualTo(new Value("new", 5));
        assertThat(keys.leases().allKeys()).containsExactly("lock");
        assertThat(keys.size()).isEqualTo(5);
    }

    @Test
    void a_backup_that_fits_only_without_the_keys_of_leases_is_refused() throws IOException {
        byte[] backup = backup("large", "x".repeat(5000));
        long alone = bytesOf(backup);

        assertThatThrownBy(() -> replace(false, alone + 500, backup))
                .isInstanceOf(StoreReplacement.TooLargeException.class);

        assertThat(changes).isEmpty();
        assertThat(keys.size()).isEqualTo(5);
    }

    @Test
    void a_cut_backup_and_a_store_that_must_be_empty_change_nothing() throws IOException {
        byte[] backup = backup("a", "1", "b", "2");

        assertThatThrownBy(() -> replace(false, 9000, Arrays.copyOf(backup, backup.length - 1)))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> replace(true, 9000, backup)).isInstanceOf(StoreReplacement.NotEmptyException.class);

        assertThat(changes).isEmpty();
        assertThat(keys.size()).isEqualTo(5);
    }

    @Test
    void the_footprint_decides_whether_a_backup_fits_and_not_the_heap() throws IOException {
        byte[] backup = backup("wide", "語".repeat(10_000));
        long footprint = keys.footprintOfLeases() + 168 + 4 + 20_000;

        assertThat(bytesOf(backup)).isGreaterThan(30_000);
        assertThatThrownBy(() -> replace(false, footprint - 1, backup))
                .isInstanceOf(StoreReplacement.TooLargeException.class);
        replace(false, footprint, backup);
    }

    @Test
    void a_leased_key_that_stays_does_not_change_in_an_earlier_snapshot() throws IOException {
        Keyspace.Captured captured = keys.capture();
        replace(false, 9000, backup());

        keys.change(6, "lock", Content.of("y".repeat(1000)), LEASE);

        assertThat(PackedItem.content(
                                captured.items().from(PackedItem.probe("lock")).next())
                        .text())
                .startsWith("x");
    }

    private static long bytesOf(byte[] backup) throws IOException {
        AtomicLong bytes = new AtomicLong();
        StoreReplacement.apply(
                () -> StoreReplacement.content(
                        false, Long.MAX_VALUE, OptionalLong.empty(), new ByteArrayInputStream(backup)),
                new ApplyContext(5, 0, 4),
                new Keyspace(ChangeListener.NONE),
                bytes::set);
        return bytes.get();
    }
}
