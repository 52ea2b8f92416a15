package io.raftlite.client.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.http.KnownIncarnation;
import org.junit.jupiter.api.Test;

class SessionPoolTest {
    /** If the second session has expired, its writes are repeated, and later ones in the first session would overtake them. */
    @Test
    void writes_stay_in_the_session_of_the_last_write_although_an_earlier_one_has_capacity() {
        KnownIncarnation incarnation = new KnownIncarnation();
        OpenSession second = new OpenSession(2, incarnation);
        SessionPool pool = new SessionPool();
        pool.add(new OpenSession(1, incarnation));
        pool.add(second);

        pool.number(second);

        assertThat(pool.choose(2, 0)).isSameAs(second);
    }
}
