package io.raftlite.client.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.http.ClientRequest;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Step;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TouchedKeysTest {
    private static boolean overlap(ClientRequest earlier, ClientRequest later) {
        TouchedKeys keys = new TouchedKeys();
        keys.add(earlier);
        return keys.overlaps(later);
    }

    @ParameterizedTest
    @CsvSource({"DELETE, a/b, true", "DELETE, a/, false", "DELETE_PREFIX, a/, true"})
    void a_transaction_touches_the_keys_of_all_its_steps(Action action, String key, boolean expected) {
        ClientRequest write = ClientRequest.transaction(
                new StoreTransaction(List.of(), List.of(Step.of(action, key), Step.set("last", "1"))));
        ClientRequest read = ClientRequest.value("a/b");

        assertThat(overlap(write, read)).isEqualTo(expected);
        assertThat(overlap(read, write)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"SET k=1, true", "SET other=1, false", "set other=1, true"})
    void a_text_touches_its_key_or_any_if_its_form_is_unusual(String write, boolean expected) {
        assertThat(overlap(ClientRequest.command(write), ClientRequest.value("k")))
                .isEqualTo(expected);
    }
}
