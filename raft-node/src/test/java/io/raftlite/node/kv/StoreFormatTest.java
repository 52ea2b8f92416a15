package io.raftlite.node.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.protocol.StoreBackup.Header;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The format of a store. */
class StoreFormatTest {
    private static final int COUNT_AT = 5;
    private static final int FIRST_LENGTH_AT = 13;

    @Test
    void same_store_is_the_same_bytes_whatever_its_history() throws IOException {
        ItemTree rising = new ItemTree();
        ItemTree falling = new ItemTree();
        for (int i = 0; i < 50; i++) {
            rising.put(PackedItem.of(key(i), new Value("v", 1)));
            falling.put(PackedItem.of(key(49 - i), new Value("v", 1)));
        }

        assertThat(bytes(falling)).isEqualTo(bytes(rising));
        assertThat(bytes(read(bytes(rising)))).isEqualTo(bytes(rising));
    }

    @Test
    void impossible_number_of_keys_is_refused() throws IOException {
        byte[] negative = bytes(new ItemTree());
        ByteBuffer.wrap(negative).putLong(COUNT_AT, -1);
        assertThatThrownBy(() -> read(negative)).hasMessageContaining("invalid number of keys: -1");

        byte[] endless = bytes(new ItemTree());
        ByteBuffer.wrap(endless).putLong(COUNT_AT, Long.MAX_VALUE);
        assertThatThrownBy(() -> read(endless)).isInstanceOf(IOException.class);
    }

    @Test
    void impossible_length_of_a_text_is_refused() throws IOException {
        ItemTree one = new ItemTree();
        one.put(PackedItem.of("a", new Value("1", 1)));
        byte[] bytes = bytes(one);
        ByteBuffer.wrap(bytes).putInt(FIRST_LENGTH_AT, Integer.MAX_VALUE);

        assertThatThrownBy(() -> read(bytes)).hasMessageContaining("invalid length: 2147483647");
    }

    @Test
    void keys_out_of_order_or_twice_are_refused() {
        // UTF-8 has the last pair in this order, and UTF-16 does not.
        for (List<String> keys : List.of(List.of("b", "a"), List.of("a", "a"), List.of("\uE000", "\uD83D\uDE00"))) {
            List<byte[]> items = keys.stream().map(PackedItem::probe).toList();

            assertThatThrownBy(() -> read(bytes(items, 2)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("not in order");
        }
    }

    @Test
    void invalid_utf8_is_read_as_the_replacement_character() throws IOException {
        byte[] invalid = PackedItem.of(new byte[] {'k', -1}, new byte[] {-2}, 1, 0);

        byte[] item = read(bytes(List.of(invalid), 1)).get(PackedItem.probe("k\uFFFD"));

        assertThat(PackedItem.valueLength(item)).isEqualTo(3);
    }

    private static String key(int number) {
        return "k" + (10_000 + number);
    }

    private static byte[] bytes(ItemTree items) throws IOException {
        return bytes(items, items.size());
    }

    private static byte[] bytes(Iterable<byte[]> items, long count) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StoreFormat.write(items, new Header(count, false), new DataOutputStream(out));
        return out.toByteArray();
    }

    private static ItemTree read(byte[] bytes) throws IOException {
        return StoreFormat.read(new DataInputStream(new ByteArrayInputStream(bytes)));
    }
}
