package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code raft-rollout} against a substitute for kubectl, which keeps the pods in a file. */
@Tag("packaging")
class RolloutScriptTest {
    /** The columns of a pod: ready, startup probe passed, process running since, and deleted since. */
    private static final Map<String, String> STATES = Map.of(
            "ready", "true true T <none>",
            "unready", "false true T <none>",
            "starting", "false false T <none>",
            "stopped", "false false <none> <none>",
            "pending", "<none> <none> <none> <none>",
            "terminating", "true true T T");

    /** A pod that is evicted or deleted returns at once, with the new revision, and in the state of the file "returns". */
    private static final String KUBECTL = """
        replace() {
            echo "$1 $2" >>actions
            sed "s/^$2 .*/$2 new $(cat returns)/" pods >pods.new && mv pods.new pods
        }
        [ "$1" != -n ] || shift 2
        if [ -f fails ] && echo "$*" | grep -qf fails; then
            [ -f keeps-failing ] || rm fails
            echo "Error from server: etcdserver: leader changed" >&2
            exit 1
        fi
        case $* in
            "get statefulset typo"*not-found*) ;;
            "get statefulset"*"jsonpath={.spec.replicas}") grep -c . pods || : ;;
            "get statefulset"*) echo "shop $(grep -c . pods) 2 $(cat observed) new" ;;
            "get pods"*) cat pods ;;
            exec*"health --all"*restarts) [ ! -f unhealthy ] || { echo "degraded: raft-1 lags"; exit 3; } ;;
            exec*"raft-pod remove"*) [ ! -f unhealthy ] && echo "$2 removes $(echo "$*" | sed 's/.*remove \\([^ ]*\\).*/\\1/')" >>actions ;;
            exec*"test -f /data/left") [ -f "$2-left" ] ;;
            exec*/data/left) grep -q "^$2 .* T <none>" pods && echo "$2 may return" >>actions ;;
            exec*"-- env"*" touch /tmp/restarts") [ "${*#*health}" = "$*" ] ;;
            create*/shop/pods/*/eviction*) [ ! -f budget-used ] && pod=${3%/eviction} && replace evict "${pod##*/}" ;;
            "delete pod"*) replace delete "$3" ;;
            *) echo "unexpected: $*" >&2; exit 1 ;;
        esac
        """;

    @TempDir
    Path directory;

    private ScriptRunner scripts;

    @BeforeEach
    void prepare() throws IOException {
        scripts = new ScriptRunner(directory);
        scripts.substitute("kubectl", KUBECTL);
        // The substitute changes nothing by itself, so waiting would not help.
        scripts.set("ROLLOUT_TIMEOUT", "0");
        Files.writeString(directory.resolve("actions"), "");
        Files.writeString(directory.resolve("observed"), "2");
        Files.writeString(directory.resolve("returns"), STATES.get("ready"));
    }

    /** @param pods the state of each pod, which has the old revision unless it begins with {@code new-} */
    private void givenPods(String pods) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String pod : pods.split(" ", -1)) {
            String revision = pod.startsWith("new-") ? "new" : "old";
            lines.add("raft-" + lines.size() + " " + revision + " " + STATES.get(pod.replace("new-", "")));
        }
        Files.write(directory.resolve("pods"), lines);
    }

    private String actions() throws IOException {
        return String.join(", ", Files.readAllLines(directory.resolve("actions")))
                .replace("raft-", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ready ready ready                   | 0 | evict 2, evict 1, evict 0
        ready ready new-ready               | 0 | evict 1, evict 0
        new-ready new-ready new-ready       | 0 | ''
        new-ready new-stopped new-ready     | 1 | ''
        stopped ready ready                 | 0 | delete 0, evict 2, evict 1
        ready pending ready                 | 0 | delete 1, evict 2, evict 0
        ready starting ready                | 0 | delete 1, evict 2, evict 0
        new-stopped ready ready             | 1 | ''
        new-starting ready ready            | 1 | ''
        unready ready ready                 | 1 | ''
        unready unready unready             | 1 | ''
        terminating ready ready             | 1 | ''
        new-stopped starting ready          | 1 | ''
        new-stopped ready ready ready ready | 1 | ''
        """)
    void a_pod_that_serves_is_restarted_only_while_all_are_ready(String pods, int exitCode, String actions)
            throws Exception {
        givenPods(pods);

        ScriptRunner.Result result = scripts.run("raft-rollout restart raft -n shop");

        assertThat(actions()).as(result.output()).isEqualTo(actions);
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
    }

    @ParameterizedTest
    @CsvSource({"ready ready ready, evict 2", "ready new-ready new-ready, evict 0"})
    void a_setting_with_which_a_pod_fails_ends_the_rollout_there(String pods, String actions) throws Exception {
        givenPods(pods);
        Files.writeString(directory.resolve("returns"), STATES.get("stopped"));

        ScriptRunner.Result result = scripts.run("raft-rollout restart raft");

        assertThat(actions()).isEqualTo(actions);
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains("2 of 3 pods are ready; waiting for raft-");
    }

    @Test
    void a_pod_that_a_failed_upgrade_has_removed_is_restarted_so_that_it_rejoins() throws Exception {
        givenPods("new-ready new-ready new-ready new-unready new-unready");
        Files.createFile(directory.resolve("raft-3-left"));

        scripts.run("raft-rollout restart raft");

        assertThat(actions()).isEqualTo("delete 3");
    }

    @Test
    void a_cluster_that_has_never_started_gets_its_corrected_settings() throws Exception {
        givenPods("starting starting starting");
        Files.writeString(directory.resolve("returns"), STATES.get("starting"));

        scripts.run("raft-rollout restart raft");

        assertThat(actions()).isEqualTo("delete 2, delete 1, delete 0");
    }

    @ParameterizedTest
    @CsvSource({"unhealthy, raft-1 lags", "budget-used, without progress", "observed, not yet seen"})
    void ready_pods_are_not_enough(String obstacle, String reason) throws Exception {
        givenPods("ready ready ready");
        Files.writeString(directory.resolve(obstacle), "1");

        ScriptRunner.Result result = scripts.run("raft-rollout restart raft");

        assertThat(actions()).isEmpty();
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ready ready ready ready ready     | 3 | 0 | 0 removes 4, 4 may return, 0 removes 3, 3 may return
        stopped ready ready ready pending | 4 | 0 | 1 removes 4
        ready ready ready                 | 5 | 0 | ''
        ready ready ready ready           | 2 | 1 | ''
        stopped stopped stopped ready     | 3 | 1 | ''
        """)
    void shrinking_removes_the_last_members(String pods, int count, int exitCode, String actions) throws Exception {
        givenPods(pods);

        ScriptRunner.Result result = scripts.run("raft-rollout shrink raft " + count);

        assertThat(actions()).as(result.output()).isEqualTo(actions);
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        restart raft  | get statefulset | evict 3, evict 2, evict 1, evict 0
        restart raft  | get pods        | evict 3, evict 2, evict 1, evict 0
        restart raft  | eviction        | evict 3, evict 2, evict 1, evict 0
        shrink raft 3 | get statefulset | 0 removes 3, 3 may return
        shrink raft 3 | get pods        | 0 removes 3, 3 may return
        shrink raft 3 | raft-pod remove | 0 removes 3, 3 may return
        shrink raft 3 | /data/left      | 0 removes 3, 3 may return
        """)
    void one_failed_request_to_kubernetes_is_repeated(String command, String request, String actions) throws Exception {
        givenPods("ready ready ready ready");
        Files.writeString(directory.resolve("fails"), request + "\n");
        scripts.set("ROLLOUT_TIMEOUT", "60");

        ScriptRunner.Result result = scripts.run("raft-rollout " + command);

        assertThat(directory.resolve("fails")).doesNotExist();
        assertThat(actions()).as(result.output()).isEqualTo(actions);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "restart raft, get statefulset",
        "restart raft, get pods",
        "shrink raft 3, get statefulset",
        "shrink raft 3, get pods"
    })
    void a_kubernetes_that_stays_down_is_named(String command, String request) throws Exception {
        givenPods("ready ready ready ready");
        Files.writeString(directory.resolve("fails"), request + "\n");
        Files.createFile(directory.resolve("keeps-failing"));

        ScriptRunner.Result result = scripts.run("raft-rollout " + command);

        assertThat(actions()).isEmpty();
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains("leader changed", "kubectl has failed");
    }

    @Test
    void a_pod_on_a_dead_machine_is_removed_although_it_cannot_be_told() throws Exception {
        givenPods("ready ready ready ready");
        Files.writeString(directory.resolve("fails"), "^exec raft-3\n");
        Files.createFile(directory.resolve("keeps-failing"));

        assertThat(scripts.succeed("raft-rollout shrink raft 3")).contains("raft-3 does not run or cannot write");
        assertThat(actions()).isEqualTo("0 removes 3");
    }

    @Test
    void a_wrong_name_is_refused_at_once() throws Exception {
        scripts.set("ROLLOUT_TIMEOUT", "3600");

        ScriptRunner.Result result = scripts.run("raft-rollout restart typo");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains("there is no StatefulSet typo");
    }

    @Test
    void a_refused_removal_fails_so_that_helm_does_not_scale_down() throws Exception {
        givenPods("ready ready ready ready ready");
        Files.createFile(directory.resolve("unhealthy"));

        assertThat(scripts.run("raft-rollout shrink raft 3"))
                .isEqualTo(
                        new ScriptRunner.Result(1, "raft-rollout: raft-4 is still a member, so do not scale down yet"));
        assertThat(actions()).isEmpty();
    }
}
