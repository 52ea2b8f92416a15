package io.raftlite.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The {@code sh} of macOS is bash 3.2. It ends a {@code $( )} at the first parenthesis without a partner, such as that of a pattern in
 * a {@code case}, and then cannot parse the script.
 */
class ShellScriptsTest {
    private static final Pattern SHEBANG = Pattern.compile("#!.*\\b(ba)?sh\\b");
    private static final Pattern CASE = Pattern.compile("\\bcase\\s+\\S+\\s+in\\b");

    @Test
    void no_script_has_a_case_within_a_command_substitution() throws IOException {
        List<Path> scripts = scripts();

        assertThat(scripts).map(script -> script.getFileName().toString()).contains("raft-node", "raft-client");
        for (Path script : scripts) {
            assertThat(substitutions(Files.readString(script)))
                    .as(script.toString())
                    .noneMatch(CASE.asPredicate());
        }
    }

    @Test
    void a_substitution_ends_where_bash_3_ends_it() {
        assertThat(substitutions("# $(no)\na=$(f \"$(g ')')\" | (h)) b=$(case $x in y) z ;; esac)"))
                .containsExactly("f \"$(g ')')\" | (h)", "g ')'", "case $x in y");
    }

    private static List<Path> scripts() throws IOException {
        List<Path> scripts = new ArrayList<>();
        for (String directory :
                List.of(".ci", "raft-client/bin", "raft-node/bin", "raft-node/deploy", "raft-node/examples")) {
            try (Stream<Path> files = Files.walk(Path.of("..", directory))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (SHEBANG.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .lookingAt()) {
                        scripts.add(file);
                    }
                }
            }
        }
        return scripts;
    }

    private static List<String> substitutions(String script) {
        String code = script.replaceAll("(?m)^\\s*#.*", "");
        return Pattern.compile("\\$\\(")
                .matcher(code)
                .results()
                .map(begin -> code.substring(begin.end(), end(code, begin.end(), ')')))
                .toList();
    }

    /** Returns the position of the character that closes what has begun before {@code from}. */
    private static int end(String code, int from, char closer) {
        int at = from;
        for (char next = code.charAt(at); next != closer; next = code.charAt(++at)) {
            if (next == '\\') {
                at++;
            } else if (code.startsWith("$(", at)) {
                at = end(code, at + 2, ')');
            } else if (closer == ')' && next == '\'') {
                at = code.indexOf(next, at + 1);
            } else if (closer == ')' && (next == '"' || next == '(')) {
                at = end(code, at + 1, next == '(' ? ')' : next);
            }
        }
        return at;
    }
}
