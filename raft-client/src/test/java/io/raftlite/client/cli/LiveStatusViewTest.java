package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.NodeStatus;
import io.raftlite.client.doctor.Statuses;
import io.raftlite.junit.Values;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code status --watch} draws on a terminal. */
class LiveStatusViewTest {
    private static final AlternateScreen.Size USUAL = new AlternateScreen.Size(80, 24);

    private final LiveStatusView view = new LiveStatusView();

    private static NodeStatus node(String name, String role, long commitIndex) {
        URI url = URI.create("http://" + name + ":5000");
        return Values.of(
                NodeStatus.class,
                url,
                name,
                name,
                true,
                true,
                "",
                role,
                3,
                commitIndex,
                commitIndex,
                "A",
                "",
                false,
                "",
                "1.1.0");
    }

    private static NodeStatus unreachable(String name) {
        URI url = URI.create("http://" + name + ":5000");
        return Values.of(
                NodeStatus.class, url, name, name, true, false, "connection refused", "", 0, 0, 0, "", "", false, "");
    }

    private List<String> draw(int second, AlternateScreen.Size size, NodeStatus... nodes) {
        return view.lines(
                new LiveStatusView.Sample(
                        Statuses.judge(nodes),
                        List.of(),
                        TimeUnit.SECONDS.toNanos(second),
                        LocalTime.of(14, 0, second)),
                size,
                false);
    }

    @Test
    void rate_is_that_of_commits_since_the_last_refresh() {
        draw(10, USUAL, node("A", "leader", 100), node("B", "follower", 90));

        assertThat(draw(12, USUAL, node("A", "leader", 700), node("B", "follower", 695)))
                .containsExactly(
                        "14:00:12  300 commits/s",
                        "healthy: A leads in term 3, all 2 nodes are up to date",
                        "",
                        "NODE  URL            ROLE      TERM  COMMIT  APPLIED  LAG  HEALTH  VERSION",
                        "A     http://A:5000  leader    3     700     700      0    ok      1.1.0",
                        "B     http://B:5000  follower  3     695     695      5    ok      1.1.0");
    }

    @Test
    void unreachable_node_is_shown_with_its_downtime() {
        draw(10, USUAL, node("A", "leader", 100), node("B", "follower", 100), unreachable("C"));

        assertThat(draw(17, USUAL, node("A", "leader", 100), node("B", "follower", 100), unreachable("C")))
                .anyMatch(line -> line.startsWith("C ") && line.contains("no response for 7 s "))
                .contains("C does not respond: connection refused");

        draw(18, USUAL, node("A", "leader", 100), node("B", "follower", 100), node("C", "follower", 100));
        assertThat(draw(19, USUAL, node("A", "leader", 100), node("B", "follower", 100), unreachable("C")))
                .anyMatch(line -> line.contains("no response for 0 s "));
    }

    @ParameterizedTest
    @CsvSource({"80,24", "60,10", "30,8", "12,6", "1,1"})
    void lines_fit_every_screen_and_the_leader_stays(int columns, int rows) {
        List<NodeStatus> nodes = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            nodes.add(node("a-node-with-a-very-long-name-in-a-far-region-" + i, "follower", 1_000_000_000));
        }
        nodes.add(node("a-node-with-a-very-long-name-in-a-far-region-30", "leader", 1_000_000_000));
        nodes.add(unreachable("z"));

        List<String> lines = draw(1, new AlternateScreen.Size(columns, rows), nodes.toArray(NodeStatus[]::new));

        assertThat(lines).hasSizeLessThanOrEqualTo(rows).allMatch(line -> line.length() <= columns);
        if (columns >= 60) {
            assertThat(lines)
                    .anyMatch(line -> line.contains(" leader "))
                    .anyMatch(line -> line.contains("no response"))
                    .anyMatch(line -> line.matches("and \\d+ more"));
        }
    }

    @Test
    void terminal_is_left_as_it_was() {
        StringWriter drawn = new StringWriter();
        PrintWriter gone = new PrintWriter(drawn) {
            @Override
            public boolean checkError() {
                return true;
            }
        };
        try (FakeNode node = new FakeNode()) {
            node.status("A", "leader", 3, 9, List.of(node.url()));

            assertThat(watch(gone, node, "xterm")).isZero();
            assertThat(drawn.toString())
                    .startsWith("\u001b[?1049h")
                    .contains("A leads in term 3")
                    .endsWith("\u001b[?25h\u001b[?1049l");

            drawn.getBuffer().setLength(0);
            assertThat(watch(gone, node, "dumb")).isZero();
            assertThat(drawn.toString()).startsWith("NODE").doesNotContain("\u001b");
        }
    }

    private static int watch(PrintWriter out, FakeNode node, String kind) {
        return CliRunner.run(new Terminal(
                List.of("status", "--watch", "-e", node.url().toString()),
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                out,
                new PrintWriter(new StringWriter()),
                Map.of("TERM", kind),
                true,
                false,
                () -> false));
    }
}
