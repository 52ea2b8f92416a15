package io.raftlite.arch;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.client.DataCheck;
import io.raftlite.client.KeyPage;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs put the public records into caches and responses with Jackson, which takes every getter for a field. */
class JacksonTest {
    private final ObjectMapper mapper = new ObjectMapper();

    static Stream<Record> samples() {
        return Stream.of(
                new KeyPage.Item("colour", "green", 7, false),
                new DataCheck(7, List.of(new DataCheck.Digest("A", "", "no response", true))),
                Configuration.ofVoters(List.of(new NodeId("A"))));
    }

    @ParameterizedTest
    @MethodSource("samples")
    void a_record_is_read_back(Record sample) throws IOException {
        assertThat(mapper.readValue(mapper.writeValueAsString(sample), sample.getClass()))
                .isEqualTo(sample);
    }

    @Test
    void the_field_of_a_derived_getter_is_written() throws IOException {
        assertThat(mapper.writeValueAsString(new KeyPage.Item("app/", "", 0, false)))
                .contains("\"folder\":true");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.raftlite.arch.PublicApiTest#modules")
    void no_record_refuses_a_field_that_was_written_for_it(String module) throws Exception {
        List<Class<?>> records = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of("..", module, "api.txt"))) {
            if (line.contains(" extends java.lang.Record")) {
                records.add(Class.forName(line.substring(0, line.indexOf(':'))));
            }
        }
        // Its isLeader() hides the component leader. A repair would change the type of a field that programs write.
        records.remove(Status.class);

        assertThat(records.stream().filter(this::refusesOwnField))
                .as("records with a getter that is no component; name the method without \"is\" or \"get\"")
                .isEmpty();
    }

    private boolean refusesOwnField(Class<?> record) {
        SerializationConfig config = mapper.getSerializationConfig();
        BeanDescription written = config.introspect(mapper.constructType(record));
        List<String> components = Stream.of(record.getRecordComponents())
                .map(RecordComponent::getName)
                .toList();
        boolean ignoresUnknown = config.getAnnotationIntrospector()
                .findPropertyIgnoralByName(config, written.getClassInfo())
                .getIgnoreUnknown();
        return written.findProperties().stream()
                .filter(field -> field.hasGetter()
                        && !components.contains(field.getGetter().getName()))
                .anyMatch(derived -> !ignoresUnknown || components.contains(derived.getName()));
    }
}
