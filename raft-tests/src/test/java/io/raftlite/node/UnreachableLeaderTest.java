package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.NodeId;
import io.raftlite.ports.FreePorts;
import io.raftlite.sim.Registers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The port of the leader fails, but the leader still connects to its followers. */
class UnreachableLeaderTest {
    private static final List<String> IDS = List.of("A", "B", "C");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private enum Fault {
        /** All connections end, and new ones are closed at once. */
        DEAD_FORWARDER,
        /** The open links between members work, and new connections get no response. */
        FIREWALL
    }

    private final Map<NodeId, Forwarder> forwarders = new TreeMap<>();
    private final List<RaftNode> members = new ArrayList<>();
    private final List<AutoCloseable> nodes = new ArrayList<>();

    private void start(boolean hasGroups) throws Exception {
        List<Integer> ports = FreePorts.find(2 * IDS.size());
        Map<String, URI> addresses = new TreeMap<>();
        IDS.forEach(id -> addresses.put(id, URI.create("http://127.0.0.1:" + ports.get(IDS.indexOf(id)))));
        for (String id : IDS) {
            int port = ports.get(IDS.size() + IDS.indexOf(id));
            forwarders.put(NodeId.of(id), new Forwarder(addresses.get(id).getPort(), port));
            NodeConfig config = NodeConfig.builder("shop", id, addresses)
                    .listen("127.0.0.1", port)
                    .inMemory()
                    .build();
            if (hasGroups) {
                RaftGroups node = RaftGroups.start(config);
                nodes.add(node);
                members.add(node.group("orders", new Registers()));
            } else {
                members.add(RaftNode.start(config, new Registers()));
                nodes.add(members.get(members.size() - 1));
            }
        }
    }

    @AfterEach
    void close() throws Exception {
        for (Forwarder forwarder : forwarders.values()) {
            forwarder.close();
        }
        for (AutoCloseable node : nodes) {
            node.close();
        }
    }

    @Test
    void a_leader_behind_a_dead_forwarder_is_replaced_until_the_repair() throws Exception {
        requireReplacement(Fault.DEAD_FORWARDER, false);
    }

    @Test
    @Tag("long")
    void the_leader_of_a_quiescent_group_behind_a_firewall_is_replaced_until_the_repair() throws Exception {
        requireReplacement(Fault.FIREWALL, true);
    }

    private void requireReplacement(Fault fault, boolean hasGroups) throws Exception {
        start(hasGroups);
        members.forEach(member -> member.ready().join());
        await().atMost(TIMEOUT)
                .until(() -> members.stream()
                        .allMatch(member -> !member.status().leader().isNone()
                                && member.status().asleep() == hasGroups));
        NodeId old = members.get(0).status().leader();
        RaftNode follower = members.stream()
                .filter(member -> !member.status().self().equals(old))
                .findFirst()
                .orElseThrow();

        forwarders.get(old).fail(fault);

        // Only one follower has work, so the other one must learn of the fault from it.
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
            follower.submit(Registers.add("x", 1)).join();
            return true;
        });
        assertThat(follower.status().leader()).isNotEqualTo(old);
        assertThatThrownBy(follower.transferLeadership(old)::join).hasMessageContaining("accepts no connections");

        forwarders.get(old).repair();

        await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
            follower.transferLeadership(old).join();
            return true;
        });
    }

    /** Forwards the connections to one port to another one. */
    private static final class Forwarder {
        private static final byte[] LINK = "GET /raft/v1/links/".getBytes(StandardCharsets.US_ASCII);

        private final ServerSocket server;
        private final List<Socket> sockets = new CopyOnWriteArrayList<>();

        /** A follower may have kept a connection for calls since its start. With that, it would not need a new one. */
        private final List<Socket> besideLinks = new CopyOnWriteArrayList<>();

        private volatile Optional<Fault> fault = Optional.empty();

        Forwarder(int from, int to) throws IOException {
            server = new ServerSocket(from, 50, InetAddress.getLoopbackAddress());
            daemon(() -> {
                while (!server.isClosed()) {
                    accept(to);
                }
            });
        }

        private void accept(int to) {
            try {
                Socket caller = server.accept();
                sockets.add(caller);
                Fault now = fault.orElse(null);
                if (now == null) {
                    forward(caller, to);
                } else if (now == Fault.DEAD_FORWARDER) {
                    caller.close();
                }
            } catch (IOException closed) {
                // The loop ends with the port.
            }
        }

        private void forward(Socket caller, int to) throws IOException {
            try {
                Socket node = new Socket(InetAddress.getLoopbackAddress(), to);
                sockets.add(node);
                daemon(() -> {
                    classify(caller, node);
                    copy(caller, node);
                });
                daemon(() -> copy(node, caller));
            } catch (IOException notStarted) {
                caller.close();
            }
        }

        private void classify(Socket caller, Socket node) {
            try {
                byte[] head = caller.getInputStream().readNBytes(LINK.length);
                if (!Arrays.equals(head, LINK)) {
                    besideLinks.add(caller);
                }
                node.getOutputStream().write(head);
            } catch (IOException ended) {
                // The copy fails too, and closes both sockets.
            }
        }

        private static void copy(Socket from, Socket to) {
            try (from;
                    to) {
                to.setTcpNoDelay(true);
                from.getInputStream().transferTo(to.getOutputStream());
            } catch (IOException ended) {
                // Both sockets are closed now.
            }
        }

        private static void daemon(Runnable task) {
            Thread thread = new Thread(task, "forwarder");
            thread.setDaemon(true);
            thread.start();
        }

        void fail(Fault next) throws IOException {
            fault = Optional.of(next);
            for (Socket socket : next == Fault.DEAD_FORWARDER ? sockets : besideLinks) {
                socket.close();
            }
        }

        void repair() {
            fault = Optional.empty();
        }

        void close() throws IOException {
            server.close();
            fail(Fault.DEAD_FORWARDER);
        }
    }
}
