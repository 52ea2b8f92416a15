package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Transport;
import io.raftlite.sim.events.EventQueue;
import io.raftlite.wire.MessageCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** The simulated network passes the contract; faulty transports fail it. */
class TransportContractTest {
    @TestFactory
    Stream<DynamicTest> the_simulated_network_keeps_the_contract() {
        return TransportContract.checks(SimBench::new).stream().map(check -> dynamicTest(check.name(), check::run));
    }

    private static class SimBench implements TransportContract.Bench {
        private static final long TIMEOUT_NANOS = 1_000_000_000L;

        private final EventQueue eventQueue = new EventQueue(SimulationException::new);
        private final SimNetwork network = new SimNetwork(1, eventQueue, new Observers());
        private final Map<NodeId, List<Message>> received = new TreeMap<>();
        private final Map<NodeId, Function<Message, Optional<Message>>> responders = new TreeMap<>();
        private final TreeSet<NodeId> stopped = new TreeSet<>();

        SimBench() {
            nodes().forEach(node -> received.put(node, new ArrayList<>()));
        }

        private void deliver(Message message) {
            NodeId to = message.envelope().to();
            if (received.containsKey(to) && !stopped.contains(to)) {
                received.get(to).add(message);
                responders
                        .getOrDefault(to, ignored -> Optional.empty())
                        .apply(message)
                        .ifPresent(transport(to)::send);
            }
        }

        @Override
        public String cluster() {
            return "contract";
        }

        @Override
        public List<NodeId> nodes() {
            return List.of(NodeId.of("A"), NodeId.of("B"), NodeId.of("C"));
        }

        @Override
        public Transport transport(NodeId node) {
            return reply -> network.send(reply, () -> deliver(reply));
        }

        @Override
        public void answer(NodeId node, Function<Message, Optional<Message>> how) {
            responders.put(node, how);
        }

        @Override
        public List<Message> received(NodeId node) {
            return List.copyOf(received.get(node));
        }

        @Override
        public void stop(NodeId node) {
            stopped.add(node);
        }

        @Override
        public void start(NodeId node) {
            stopped.remove(node);
        }

        @Override
        public void await(BooleanSupplier condition) {
            long end = eventQueue.now() + TIMEOUT_NANOS;
            boolean more = true;
            while (more && !condition.getAsBoolean()) {
                more = eventQueue.step(end);
            }
        }

        @Override
        public void close() {}
    }

    private static List<String> broken(Supplier<TransportContract.Bench> benches) {
        return FailingChecks.among(TransportContract.checks(benches));
    }

    @Test
    void a_transport_that_throws_for_an_unknown_node_is_reported() {
        assertThat(broken(() -> new SimBench() {
                    @Override
                    public Transport transport(NodeId node) {
                        Transport inner = super.transport(node);
                        return message -> {
                            if (!nodes().contains(message.envelope().to())) {
                                throw new IllegalArgumentException(
                                        "who is " + message.envelope().to() + "?");
                            }
                            inner.send(message);
                        };
                    }
                }))
                .containsExactly("what is sent to a stranger is dropped");
    }

    @Test
    void a_transport_that_forgets_a_field_is_reported_by_its_message() {
        assertThat(broken(() -> new SimBench() {
                    @Override
                    public Transport transport(NodeId node) {
                        Transport inner = super.transport(node);
                        return message -> inner.send(
                                message instanceof Message.VoteRequest vote
                                        ? new Message.VoteRequest(vote.envelope(), vote.term(), vote.lastLog())
                                        : message);
                    }
                }))
                .containsExactly("a message arrives as it was, and so does its answer: vote");
    }

    private static Supplier<TransportContract.Bench> datagrams(int carriedBytes, int declaredBytes) {
        return () -> new SimBench() {
            @Override
            public int maxMessageBytes() {
                return declaredBytes;
            }

            @Override
            public Transport transport(NodeId node) {
                return message -> {
                    if (MessageCodec.encode(message).length <= carriedBytes) {
                        super.transport(node).send(message);
                    }
                };
            }
        };
    }

    @Test
    void a_transport_must_carry_exactly_the_largest_message_that_it_declares() {
        assertThat(broken(datagrams(1_024, 1_024))).isEmpty();
        assertThat(broken(datagrams(65_507, 65_507))).isEmpty();
        assertThat(broken(datagrams(65_506, 65_507))).containsExactly("large entries arrive whole");
    }

    /** Returns a transport that does something else with each message before it is sent. */
    static Supplier<TransportContract.Bench> changing(UnaryOperator<Message> change) {
        return () -> new SimBench() {
            @Override
            public Transport transport(NodeId node) {
                return message -> super.transport(node).send(change.apply(message));
            }
        };
    }

    @Test
    @Tag("long")
    void the_loss_of_any_component_of_any_message_is_reported() {
        List<String> components = Stream.of(Message.class.getPermittedSubclasses())
                .flatMap(kind -> LostComponents.of(kind).stream())
                .filter(path -> !path.contains("Response.envelope.handshake"))
                .toList();

        assertThat(components)
                .contains("VoteResponse.granted", "InstallSnapshot.snapshot.configuration.members.incarnation");
        assertThat(components)
                .filteredOn(path -> broken(changing(message -> LostComponents.without(path, message)))
                        .isEmpty())
                .isEmpty();
    }

    @Test
    void a_failure_names_the_component() {
        ContractCheck first = TransportContract.checks(
                        changing(message -> LostComponents.without("PreVoteRequest.envelope.handshake.logId", message)))
                .get(0);

        assertThatThrownBy(first::run)
                .hasMessageContaining("it arrived with envelope.handshake.logId = 0 in place of 31");
    }

    @Test
    void a_send_that_waits_for_a_stopped_node_is_reported() {
        assertThat(broken(() -> new SimBench() {
                    private boolean hasStoppedNode;

                    @Override
                    public void stop(NodeId node) {
                        super.stop(node);
                        hasStoppedNode = true;
                    }

                    @Override
                    public Transport transport(NodeId node) {
                        return message -> {
                            // As a connection attempt with a timeout does.
                            LockSupport.parkNanos(hasStoppedNode ? 15_000_000 : 0);
                            super.transport(node).send(message);
                        };
                    }
                }))
                .containsExactly("a node that does not run keeps nobody waiting");
    }

    @Test
    void a_transport_that_gives_a_message_to_every_node_is_reported() {
        assertThat(broken(() -> new SimBench() {
                    @Override
                    public List<Message> received(NodeId node) {
                        return nodes().stream()
                                .flatMap(any -> super.received(any).stream())
                                .toList();
                    }
                }))
                .contains("a message comes to the one it is addressed to");
    }

    @Test
    void a_transport_that_never_comes_back_to_a_peer_is_reported() {
        assertThat(broken(() -> new SimBench() {
                    @Override
                    public void start(NodeId node) {}
                }))
                .containsExactly("a node that comes back is reached again");
    }
}
