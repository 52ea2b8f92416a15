package io.raftlite.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ReleaseTest {
    @Test
    void the_release_is_that_of_the_build_also_without_a_manifest() {
        assertThat(Path.of("pom.xml"))
                .content()
                .as("change Release.NUMBER together with the POMs")
                .contains("<version>" + Release.version() + "</version>");
    }
}
