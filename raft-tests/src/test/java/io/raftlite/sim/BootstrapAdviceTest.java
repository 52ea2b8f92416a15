package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftlite.Bootstrap;
import io.raftlite.bootstrap.MemberBootstrap;
import io.raftlite.driver.ReplicaDriver;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("jvm")
class BootstrapAdviceTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(MemberBootstrap.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.WARN);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(lines);
        logger.setLevel(null);
    }

    @Test
    void a_founder_gives_advice_only_when_it_has_waited_longer_than_a_slow_start_takes() {
        DriverCluster<Journal, ReplicaDriver> cluster = DriverCluster.builder(
                        3, 1, Journal::new, BootstrapAdviceTest::waitingForAll)
                .build();
        List.of("A", "B").forEach(cluster::start);

        cluster.run(Duration.ofSeconds(4));
        assertThat(lines.list).isEmpty();

        cluster.run(Duration.ofSeconds(8));
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.contains("reason=founder-missing"));
    }

    private static ReplicaDriver waitingForAll(DriverProcess<Journal> process) {
        return process.builder(List.of("A", "B", "C")).bootstrap(Bootstrap.ALL).start(process.scheduler());
    }
}
