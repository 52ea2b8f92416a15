package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WatchTopicsTest {
    private final WatchTopics topics = new WatchTopics();

    private List<String> watchersOf(String key) {
        List<String> found = new ArrayList<>();
        topics.forEachOf(key, topic -> found.add(topic.scope().text()));
        assertThat(topics.haveAny(key)).isEqualTo(!found.isEmpty());
        return found;
    }

    private void open(String text, boolean isPrefix) {
        topics.open(new WatchScope(text, isPrefix)).waiters().add(new WatchTopic.Waiter(0, new CompletableFuture<>()));
    }

    @Test
    void a_key_is_found_by_itself_and_by_all_its_prefixes() {
        for (String prefix : List.of("", "a", "a/b", "a/b/c", "a/c", "b")) {
            open(prefix, true);
        }
        open("a/b/d", false);
        open("a/b", false);

        assertThat(watchersOf("a/b/d")).containsExactly("a/b/d", "a/b", "a", "");
        assertThat(watchersOf("a/b")).containsExactly("a/b", "a/b", "a", "");
        assertThat(watchersOf("c")).containsExactly("");
    }

    @Test
    void a_topic_stays_as_long_as_somebody_needs_it() {
        WatchScope scope = new WatchScope("a", true);
        WatchTopic.Waiter waiting = new WatchTopic.Waiter(0, new CompletableFuture<>());
        topics.open(scope).waiters().add(waiting);
        topics.closeUnused(scope);
        assertThat(watchersOf("ab")).containsExactly("a");

        topics.open(scope).waiters().remove(waiting);
        topics.closeUnused(scope);

        assertThat(watchersOf("ab")).isEmpty();
        assertThat(topics.isEmpty()).isTrue();
    }

    @Test
    void random_keys_are_found_by_exactly_their_prefixes() {
        long seed = Long.getLong("raft.first", 1);
        Random random = new Random(seed);
        List<String> prefixes = random(random, 30);
        prefixes.forEach(prefix -> open(prefix, true));

        for (String key : random(random, 300)) {
            assertThat(watchersOf(key))
                    .as("seed %d, key %s, prefixes %s", seed, key, prefixes)
                    .containsExactlyInAnyOrderElementsOf(
                            prefixes.stream().filter(key::startsWith).toList());
        }
    }

    private static List<String> random(Random random, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> random.ints(random.nextInt(6), 'a', 'd')
                        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                        .toString())
                .distinct()
                .toList();
    }
}
