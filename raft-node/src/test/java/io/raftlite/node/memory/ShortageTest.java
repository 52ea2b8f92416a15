package io.raftlite.node.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShortageTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        DIRECT_MEMORY | Cannot reserve 16777216 bytes of direct buffer memory (allocated: 8192, limit: 10485760)
        METASPACE     | Metaspace
        THREADS       | unable to create native thread: possibly out of memory or process/resource limits reached
        HEAP          | Java heap space
        HEAP          |
        """)
    void only_a_lack_of_heap_calls_for_a_larger_heap(Shortage expected, String message) {
        Shortage shortage = Shortage.of(new OutOfMemoryError(message));

        assertThat(shortage).isEqualTo(expected);
        assertThat(shortage.remedy().contains("heap")).isEqualTo(expected == Shortage.HEAP);
    }
}
