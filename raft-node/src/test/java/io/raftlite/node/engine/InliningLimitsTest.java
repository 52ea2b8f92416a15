package io.raftlite.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class InliningLimitsTest {
    /** The JVM reports a pattern that it cannot parse in its output only, and adds the directive without it. */
    @Test
    void the_jvm_accepts_the_directive() throws Exception {
        assertThat(InliningLimits.add(InliningLimits.DIRECTIVE))
                .isEqualToIgnoringNewLines("2 compiler directives added");
        assertThat(InliningLimits.add(InliningLimits.FOR_MANY_GROUPS))
                .isEqualToIgnoringNewLines("1 compiler directives added");
    }

    /** The JVM ignores a pattern that matches nothing, as after a rename. */
    @Test
    void each_class_and_method_that_the_directive_names_exists() throws Exception {
        List<MatchResult> named = Pattern.compile("-(io/raftlite/[\\w/]+)\\.(\\w*)")
                .matcher(InliningLimits.DIRECTIVE + InliningLimits.FOR_MANY_GROUPS)
                .results()
                .toList();

        assertThat(named).isNotEmpty();
        for (MatchResult name : named) {
            assertThat(Class.forName(name.group(1).replace('/', '.')).getDeclaredMethods())
                    .as(name.group())
                    .anyMatch(method -> method.getName().startsWith(name.group(2)));
        }
    }
}
