package io.raftlite.typed;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The log lines about a state. */
@Tag("jvm")
class MachineMonitorTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(TypedMachine.class);
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();

    private record Indexes(List<String> byId, List<String> byAge, Map<String, Long> counts) {}

    private abstract static class Holder<S> extends TypedMachine<String, Void, S> {
        private final Supplier<S> state;

        Holder(Supplier<S> state) {
            this.state = state;
            programOf(this).monitor("A", () -> 0);
        }

        @Override
        protected Void apply(String command) {
            return null;
        }

        @Override
        protected S state() {
            return state.get();
        }

        @Override
        protected void restore(S restored) {}

        void run() {
            for (int i = 1; i <= 8; i++) {
                var _ = apply(i, 0, commands().encode("lamp"));
            }
        }
    }

    @BeforeEach
    void listen() {
        events.start();
        logger.addAppender(events);
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void stopListening() {
        logger.setLevel(null);
        logger.detachAppender(events);
    }

    @Test
    void a_finding_is_logged_once_for_each_class_and_path() {
        List<String> shared = new ArrayList<>();
        Supplier<Indexes> state = () -> new Indexes(shared, shared, new ConcurrentHashMap<>());

        for (int instance = 0; instance < 3; instance++) {
            new Holder<Indexes>(state) {}.run();
        }
        new Holder<Indexes>(state) {}.run();

        assertThat(events.list)
                .extracting(ILoggingEvent::getLevel)
                .containsExactly(Level.ERROR, Level.WARN, Level.ERROR, Level.WARN);
    }

    @Test
    void a_comparator_that_has_captured_a_constant_map_is_no_error() {
        Map<String, Integer> ranks = new HashMap<>(Map.of("gold", 1));
        var machine = new Holder<TreeSet<String>>(() -> new TreeSet<>(Comparator.comparing(ranks::get))) {
            final Map<String, Integer> constant = ranks;
        };

        machine.run();

        assertThat(machine.constant).hasSize(1);
        assertThat(events.list).extracting(ILoggingEvent::getLevel).containsExactly(Level.WARN);
    }

    @Test
    void a_state_that_cannot_be_written_is_an_error_also_after_a_warning_at_its_path() {
        new Holder<List<Map<String, Long>>>(() -> Arrays.asList(new ConcurrentHashMap<>(), null)) {}.run();

        assertThat(events.list).extracting(ILoggingEvent::getLevel).containsExactly(Level.WARN, Level.ERROR);
        assertThat(events.list.get(1).getFormattedMessage()).contains("no snapshot", "state[] is null");
    }
}
