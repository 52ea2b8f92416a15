package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts HAProxy or nginx with the settings that {@code networks.md} prints. */
final class BalancerOfManual {
    private BalancerOfManual() {}

    /**
     * Returns a balancer that listens.
     *
     * @param directory gets its files; with TLS, it has the certificates that the manual expects in {@code /etc/raft}
     */
    static RunningProcess start(String program, Path directory, int port, List<Integer> nodePorts, boolean hasTls)
            throws IOException {
        List<String> blocks = Readme.read("raft-node/docs/reference/networks.md")
                .onPorts(nodePorts)
                .blocks(program);
        String settings = blocks.get(0);
        for (String line : hasTls ? blocks.get(1).lines().toList() : List.<String>of()) {
            String first = line.strip().split(" ", 2)[0];
            settings = settings.replaceFirst("(?m)^ *" + first + " .*$", Matcher.quoteReplacement(line));
        }
        boolean isNginx = program.equals("nginx");
        settings = settings.replaceFirst("(bind :|listen )8000", (isNginx ? "listen" : "bind") + " 127.0.0.1:" + port)
                .replace("server localhost:", "server 127.0.0.1:")
                .replace("/etc/raft", directory.toString());
        Path file = Files.writeString(directory.resolve("balancer.conf"), isNginx ? wholeNginx(settings) : settings);
        RunningProcess balancer = RunningProcess.start(
                directory,
                isNginx
                        ? List.of("nginx", "-p", directory.toString(), "-e", "stderr", "-c", file.toString())
                        : List.of("haproxy", "-db", "-f", file.toString()));
        await().atMost(RunningProcess.LIMIT).until(() -> isOpen(port) || !balancer.isAlive());
        assertThat(balancer.isAlive()).as(balancer.text()).isTrue();
        return balancer;
    }

    /** Keeps all files of nginx in the test's directory. */
    private static String wholeNginx(String http) {
        String paths = Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
                .map(kind -> kind + "_temp_path " + kind + ";\n")
                .collect(Collectors.joining());
        return "daemon off; master_process off; pid nginx.pid; error_log stderr; events {}\nhttp {\naccess_log off;\n"
                + paths + http + "}\n";
    }

    static boolean isOpen(int port) {
        try (Socket socket = new Socket("localhost", port)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }
}
