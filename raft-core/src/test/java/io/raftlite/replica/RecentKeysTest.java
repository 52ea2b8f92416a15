package io.raftlite.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.EntryId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RecentKeysTest {
    private static final int MANY = 10_000;

    private final RecentKeys recent = new RecentKeys();

    private static KeyHash key(int number) {
        return KeyHash.of(new Origin.Keyed("key " + number));
    }

    private void addMany() {
        for (int i = 0; i < MANY; i++) {
            recent.add(key(i), 3L * i);
        }
    }

    @Test
    void a_key_is_remembered_as_long_as_promised_and_forgotten_soon_after() {
        recent.add(key(1), 1_000);

        recent.expire(1_000 + RecentKeys.PROMISED_MILLIS);
        assertThat(recent.has(key(1))).isTrue();
        assertThat(recent.has(key(2))).isFalse();

        recent.expire(1_001 + RecentKeys.LONGEST_MILLIS);
        assertThat(recent.has(key(1))).isFalse();
        assertThat(recent.size()).isZero();
    }

    @Test
    void later_keys_do_not_keep_an_old_one() {
        for (int second = 0; second * 1_000L <= RecentKeys.LONGEST_MILLIS + 1_000; second++) {
            recent.expire(second * 1_000L);
            recent.add(key(second), second * 1_000L);
        }

        assertThat(recent.has(key(0))).isFalse();
        assertThat(recent.has(key(16))).isTrue();
    }

    @Test
    void a_copy_does_not_change_with_the_original() {
        addMany();

        RecentKeys copy = recent.copy();
        recent.add(key(MANY), 3L * MANY);

        assertThat(recent.has(key(MANY))).isTrue();
        assertThat(copy.has(key(MANY))).isFalse();
        assertThat(copy.size()).isEqualTo(MANY);
    }

    @Test
    void a_snapshot_has_all_keys() throws IOException {
        addMany();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new Sessions().capture().writeTo(new DataOutputStream(out), recent);

        RecentKeys read = new RecentKeys();
        Sessions sessions = Sessions.readFrom(
                new DataInputStream(new ByteArrayInputStream(out.toByteArray())), read, SessionMemory.UNLIMITED);

        assertThat(read.size()).isEqualTo(MANY);
        for (int i = 0; i < MANY; i++) {
            assertThat(read.has(key(i))).isTrue();
        }
        assertThat(written(sessions)).isEqualTo(written(new Sessions()));
    }

    /**
     * Version 1.0 remembers every chunk as the result for a key. All members must decide alike about the next entry.
     */
    @Test
    @Tag("long")
    void an_earlier_version_drops_the_parts_before_it_decides_about_an_entry() throws IOException {
        addMany();
        Sessions earlier = new Sessions();
        Sessions now = new Sessions();
        int number = 0;
        for (ByteBuffer chunk : recent.chunks()) {
            earlier.store(
                    new Origin.Keyed(Sessions.RECENT_KEYS + number++), EntryId.ZERO, Sessions.RESERVED_MILLIS, chunk);
        }
        for (int i = 0; i <= Sessions.MAX_KEYS; i++) {
            Origin key = new Origin.Keyed("key " + i);
            earlier.store(key, new EntryId(i + 1, 1), 0, ByteBuffer.allocate(600));
            now.store(key, new EntryId(i + 1, 1), 0, ByteBuffer.allocate(600));
        }

        earlier.expire(0);
        now.expire(0);

        assertThat(number).isGreaterThan(1);
        assertThat(written(earlier)).isEqualTo(written(now));
    }

    private static byte[] written(Sessions sessions) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        sessions.capture().writeTo(new DataOutputStream(out), new RecentKeys());
        return out.toByteArray();
    }
}
