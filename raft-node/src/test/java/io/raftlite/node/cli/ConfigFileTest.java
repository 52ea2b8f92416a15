package io.raftlite.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.node.config.Setting;
import io.raftlite.node.config.Settings;
import io.raftlite.tls.SettingsFile;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Configuration files as people save them. */
class ConfigFileTest {
    private static final String CLEAN = """
        # the first node
        id=A
        peers=http://localhost:5001,http://localhost:5002

        cluster=größer
        """;
    private static final Map<String, String> READ =
            Map.of("id", "A", "peers", "http://localhost:5001,http://localhost:5002", "cluster", "größer");

    private final List<String> warnings = new ArrayList<>();

    @TempDir
    Path directory;

    private Path file(byte[] content) throws IOException {
        return Files.write(directory.resolve("node.conf"), content);
    }

    private Map<String, String> read(byte[] content) throws IOException {
        Map<String, String> values = new TreeMap<>();
        ConfigFile.read(file(content), warnings::add)
                .forEach((setting, line) -> values.put(setting.key(), line.text()));
        return values;
    }

    private Map<String, String> read(String content) throws IOException {
        return read(content.getBytes(StandardCharsets.UTF_8));
    }

    private String refusal(byte[] content) throws IOException {
        Path file = file(content);
        try {
            return "read: " + ConfigFile.read(file, warnings::add);
        } catch (IllegalArgumentException refused) {
            return refused.getMessage().replace(file.toString(), "FILE");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void every_encoding_with_a_byte_order_mark_is_read(String encoding) throws IOException {
        assertThat(read(("\ufeff" + CLEAN).getBytes(Charset.forName(encoding)))).isEqualTo(READ);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r\n", "\r", " \n", "\t\n", "\u00a0\r\n", " # a remark\n"})
    void line_ends_and_what_stands_before_them_do_not_count(String end) throws IOException {
        assertThat(read(CLEAN.replace("\n", end))).isEqualTo(READ);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster=raft",
                " \tcluster = raft",
                "Cluster: raft",
                "CLUSTER raft",
                "export RAFT_CLUSTER=raft",
                "\ufeffcluster=raft\u200b",
                "cluster=\"raft\"",
                "cluster = 'raft'  # the name",
                "cluster\u00a0=\u00a0raft",
                "cluster=r\\u0061ft",
                "cluster=ra\\\n   ft",
                "cluster=raft # saved in C:\\"
            })
    void a_setting_may_be_written_in_many_ways(String line) throws IOException {
        assertThat(read("! a remark\n" + line + "\nid=A")).isEqualTo(Map.of("cluster", "raft", "id", "A"));
    }

    @Test
    void a_value_ends_at_a_remark_unless_it_stands_in_quotes() throws IOException {
        assertThat(read("cluster=#1\nbind= # any\ndata=\"./a # b \" # there"))
                .isEqualTo(Map.of("cluster", "#1", "bind", "", "data", "./a # b "));
    }

    @Test
    void the_last_line_of_a_setting_counts_and_is_named() throws IOException {
        Path file = file("port=1\n\npeers=a,\\\nb\nPort=2".getBytes(StandardCharsets.UTF_8));

        assertThat(ConfigFile.read(file, warnings::add))
                .containsEntry(Setting.PORT, new Settings.Value("2", "line 5 of " + file))
                .containsEntry(Setting.PEERS, new Settings.Value("a,b", "line 3 of " + file));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "", "#1", "a # b", " a ", "'a'", "\"a\"", "C:\\temp\\", "größer"})
    void a_value_that_is_written_is_read_again(String value) throws IOException {
        assertThat(read(SettingsFile.ESCAPED.line("cluster", value) + "   # flag"))
                .isEqualTo(Map.of("cluster", value));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "peer=x | line 2 of FILE: unknown key 'peer'; did you mean peers?",
                "in_memory=true | line 2 of FILE: unknown key 'in_memory'; did you mean in-memory?",
                "ElectionTimeout=1s | line 2 of FILE: unknown key 'ElectionTimeout'; did you mean election-timeout?",
                "=5000 | line 2 of FILE is not of the form key=value",
                "cluster=\"raft | line 2 of FILE: the value begins with a quote, but does not end with it",
                "data=C:\\temp | line 2 of FILE: a backslash must be written twice",
            })
    void what_cannot_be_understood_is_refused_by_its_line(String line, String sentence) throws IOException {
        assertThat(refusal(("id=A\n" + line).getBytes(StandardCharsets.UTF_8))).isEqualTo(sentence);
    }

    /** Otherwise a node could not be downgraded with the settings of the newer release. */
    @Test
    void a_key_that_a_newer_release_may_know_is_ignored_with_a_warning() throws IOException {
        assertThat(read("colour=red\nid=A")).isEqualTo(Map.of("id", "A"));

        assertThat(warnings)
                .singleElement()
                .asString()
                .startsWith("line 1 of " + directory.resolve("node.conf")
                        + ": unknown key 'colour' is ignored; known are id, port, peers, advertise, bind, data,");
    }

    @Test
    void letters_of_another_encoding_are_refused_by_their_line_and_ignored_in_remarks() throws IOException {
        assertThat(refusal(CLEAN.getBytes(StandardCharsets.ISO_8859_1)))
                .isEqualTo("line 5 of FILE is not valid UTF-8; save the file in UTF-8");
        assertThat(read("# größer\nid=A".getBytes(StandardCharsets.ISO_8859_1))).isEqualTo(Map.of("id", "A"));
    }

    @Test
    void what_is_no_file_of_settings_is_refused() throws IOException {
        Path none = directory.resolve("none.conf");

        assertThatThrownBy(() -> ConfigFile.read(none, warnings::add))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("--config: cannot read " + none + ": the file does not exist");
        assertThatThrownBy(() -> ConfigFile.read(directory, warnings::add))
                .hasMessage("--config: cannot read " + directory + ": it is a directory");
        assertThat(refusal(new byte[2 << 20]))
                .isEqualTo("--config: cannot read FILE: it is too large for a configuration file");
    }

    @Test
    void utf_16_without_a_byte_order_mark_is_refused() {
        assertThatThrownBy(() -> read(CLEAN.getBytes(StandardCharsets.UTF_16LE)))
                .hasMessageContaining("save the file in UTF-8");
    }
}
