package io.raftlite.node.route;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestPathTest {
    @ParameterizedTest
    @CsvSource({
        "/api/v1/kv/a/b,/api/v1/kv/a%2Fb",
        "/api/v1/kv/a//b/,/api/v1/kv/a%2F%2Fb%2F",
        "/api/v1/kv/a%2fb,/api/v1/kv/a%2fb",
        "/api/v1/locks/a/b/7,/api/v1/locks/a%2Fb%2F7",
        "//api/v1/kv/k/,/api/v1/kv/k%2F",
        "/api//v1/kv//k,/api/v1/kv/%2Fk",
        "//api/v1/locks/a/7,/api/v1/locks/a%2F7",
        "/api/v1/kv/,/api/v1/kv/",
        "/api/v1/kv,/api/v1/kv",
        "/livez/,/livez",
        "//api//v1/status,/api/v1/status",
        "/,/"
    })
    void every_way_to_write_a_path_has_one_straight_form(String path, String straight) {
        assertThat(RequestPath.normalize(path)).isEqualTo(straight);
    }
}
