package io.raftlite.node.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtagConditionTest {
    @ParameterizedTest
    @CsvSource({
        // One member after the other is replaced.
        "a1 b2 c3, a1 b2 c3, true",
        "a1 b2 c3, a1 b2 d4, true",
        "a1 b2 c3, a1 d4 e5, true",
        "a1 b2 c3, d4 e5 f6, false",
        // The members of a new cluster have not met yet.
        "'', a1 b2 c3, true",
        "a1 b2 c3, '', false"
    })
    void entity_tag_matches_as_long_as_one_disk_of_its_cluster_is_left(String then, String now, boolean matches) {
        Optional<String> tag = Optional.of(EtagCondition.tag(3, then));

        assertThat(new EtagCondition(tag, Optional.empty(), now).isMatched(3)).isEqualTo(matches);
        assertThat(new EtagCondition(Optional.empty(), tag, now).isKnown(3)).isEqualTo(matches);
        assertThat(new EtagCondition(tag, Optional.empty(), now).isMatched(4)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "'\"3\"', true",
        "3, true",
        "'\"2\", \"3-a1\"', true",
        "3-a1, true",
        "'\"3-\"', false",
        "'\"3--\"', false",
        "'\"3-a1', false"
    })
    void version_alone_matches_in_any_cluster(String header, boolean matches) {
        EtagCondition condition = new EtagCondition(Optional.of(header), Optional.empty(), "a1 b2");

        assertThat(condition.isMatched(3)).isEqualTo(matches);
    }
}
