package reports;

import static java.util.concurrent.TimeUnit.MINUTES;

import io.raftlite.client.RaftClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftNode;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The node and the client. Spring closes beans in the reverse order, so the client is closed before its node. */
@Configuration
class Coordination {
    private static final Logger logger = LoggerFactory.getLogger(Coordination.class);

    @Bean
    @ConditionalOnProperty("raft.id") // an instance without RAFT_ID is only a client
    NodeConfig config() {
        return NodeConfig.fromEnvironment()
                .electionTimeout(Duration.ofSeconds(1)) // longer than the pauses of this application
                .build();
    }

    @Bean
    @ConditionalOnProperty("raft.id")
    RaftNode node(NodeConfig config) throws NodeException {
        RaftNode node = RaftNode.start(config); // without a state machine, it runs the key-value store
        node.stopped()
                .exceptionally(
                        halt -> { // a halted node serves nobody until its process is restarted
                            new Thread(() -> System.exit(1)).start();
                            return null;
                        });
        return node;
    }

    @Bean
    RaftClient client(Optional<RaftNode> node, @Value("${raft.endpoints:}") List<URI> endpoints) throws Exception {
        if (node.isEmpty()) {
            return RaftClient.connect(endpoints);
        }
        logger.info(
                "waits for a leader among {}; the first start needs all instances",
                node.get().config().members());
        CompletableFuture<Void> ready = node.get().ready();
        // Spring does not stop while it creates a bean, so a signal must end the wait.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> ready.cancel(false)));
        ready.get(5, MINUTES);
        return RaftClient.connect(List.of(node.get().config().advertise()));
    }
}
