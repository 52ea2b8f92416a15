package io.raftlite.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.common.Platform;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlatformTest {
    @ParameterizedTest
    @CsvSource({
        "A,A",
        "console,console",
        "com10,com10",
        "con,~con",
        "LPT1,~LPT1",
        "nul.a,~nul.a",
        "h:5000,h_5000",
        "a.,a_"
    })
    void a_name_changes_only_if_windows_would_refuse_or_misread_it(String name, String file) {
        assertThat(Platform.onWindows(name)).isEqualTo(file);
    }
}
