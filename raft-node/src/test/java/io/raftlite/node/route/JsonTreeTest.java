package io.raftlite.node.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParseException;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

class JsonTreeTest {
    @Test
    void a_tree_is_refused_at_its_first_value_or_level_too_many() {
        assertThatThrownBy(() -> JsonTree.object("{\"x\":[" + "{},".repeat(150_001)))
                .isInstanceOf(JsonParseException.class)
                .hasMessageContaining("more than 150000 values");
        assertThatThrownBy(() -> JsonTree.object("[".repeat(17))).hasMessageContaining("more than 16 levels");
        assertThat(JsonTree.object("{\"x\":[" + "{},".repeat(99) + "[]]}").getAsJsonArray("x"))
                .hasSize(100);
    }

    @Test
    void a_response_without_an_end_is_refused() {
        InputStream endless = new InputStream() {
            @Override
            public int read() {
                return ' ';
            }

            @Override
            public int read(byte[] bytes, int offset, int length) {
                return length;
            }
        };

        assertThatThrownBy(() -> JsonTree.text(endless))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("bytes");
    }
}
