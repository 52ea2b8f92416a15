package io.raftlite.client.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Received;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.FakeStore;
import io.raftlite.client.KeyImport;
import io.raftlite.client.RaftClient;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Imports random entries while another client sets and deletes their keys. {@code -Draft.first=N} sets the first seed. */
class ImportWriterTest {
    private static final int SEEDS = 10;
    private static final int KEYS = 6;
    private static final int ENTRIES = 8;
    private static final String EXPIRES = " with a TTL";

    private volatile ContendedStore store = new ContendedStore(0);
    private final FakeNode node = new FakeNode()
            .serving("/api/v1/txn", request -> store.transact(FakeStore.transaction(request)))
            .serving("/api/v1/kv", request -> store.read(request));
    private final RaftClient client = FakeNode.connect(node.url());

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    @Test
    void an_overwriting_import_writes_each_entry_once_and_in_order_beside_another_writer() {
        forSeeds(true, (file, result) -> {
            assertThat(store.imported).isEqualTo(file);
            assertThat(result.created()).isEqualTo(store.created);
            assertThat(result.replaced()).isEqualTo(ENTRIES - store.created);
        });
    }

    @Test
    void a_plain_import_replaces_no_value_of_another_writer_and_omits_only_what_it_has_found() {
        forSeeds(false, (file, result) -> {
            long conflicts = result.omissions().stream()
                    .mapToLong(KeyImport.Omission::keys)
                    .sum();

            assertThat(store.unconditional).isZero();
            assertThat(result.created()).isEqualTo(store.created);
            assertThat(conflicts).isEqualTo(store.shown).isEqualTo(ENTRIES - store.created);
        });
    }

    /** @param check takes the values of each key in the order of the file */
    private void forSeeds(boolean overwrites, BiConsumer<Map<String, List<String>>, KeyImport.Result> check) {
        long first = Long.getLong("raft.first", 1);
        LongStream.range(first, first + SEEDS)
                .forEach(seed -> assertThatCode(() -> {
                            SplittableRandom random = new SplittableRandom(seed);
                            store = new ContendedStore(random.nextLong());
                            Map<String, List<String>> file = new TreeMap<>();
                            ImportTally tally = new ImportTally(overwrites);
                            ImportWriter writer = new ImportWriter(client, tally, overwrites);
                            for (int line = 0; line < ENTRIES; line++) {
                                String key = "k" + random.nextInt(KEYS);
                                String value = "line " + line;
                                Optional<Duration> ttl =
                                        line % 2 == 0 ? Optional.of(Duration.ofHours(1)) : Optional.empty();
                                file.computeIfAbsent(key, absent -> new ArrayList<>())
                                        .add(value + (ttl.isPresent() ? EXPIRES : ""));
                                writer.add(new ImportEntry(Content.of(key), Content.of(value), ttl, false, false));
                            }
                            writer.finish();
                            store.inspect(() -> check.accept(file, tally.result()));
                        })
                        .as("replay it with -Dtest=ImportWriterTest -Draft.first=%d", seed)
                        .doesNotThrowAnyException());
    }

    /** A store in which another client writes before each request. Only one batch is in flight, so a seed always gives the same run. */
    private static final class ContendedStore {
        private final SplittableRandom random;
        private final Map<String, String> values = new TreeMap<>();
        private final Map<String, List<String>> imported = new TreeMap<>();
        private long created;
        private long unconditional;

        /** The number of values in all responses. */
        private long shown;

        ContendedStore(long seed) {
            this.random = new SplittableRandom(seed);
        }

        synchronized void inspect(Runnable check) {
            check.run();
        }

        synchronized Response transact(StoreTransaction transaction) {
            writeAsOtherClient();
            List<String> absent =
                    transaction.conditions().stream().map(Condition::key).toList();
            if (absent.stream().anyMatch(values::containsKey)) {
                // A node leaves large values out.
                String failed = items(absent, random.nextInt(3) > 0);
                return new Response(
                        412,
                        "{\"success\":false,\"code\":\"compare-failed\",\"detail\":\"no\",\"outcome\":\"not-applied\","
                                + "\"retryable\":false,\"failed\":" + failed + "}");
            }
            for (Step step : transaction.steps()) {
                String key = step.key();
                String value = step.value().text();
                values.put(key, value);
                imported.computeIfAbsent(key, first -> new ArrayList<>())
                        .add(value + (step.ttlMillis() > 0 ? EXPIRES : ""));
                if (absent.contains(key)) {
                    created++;
                } else {
                    unconditional++;
                }
            }
            return new Response(200, "{\"success\":true,\"results\":[],\"index\":1,\"term\":1}");
        }

        synchronized Response read(Received request) {
            writeAsOtherClient();
            String key = request.pathAndQuery().replaceAll(".*prefix=(\\w+).*", "$1");
            return new Response(200, "{\"items\":" + items(List.of(key), true) + "}");
        }

        private void writeAsOtherClient() {
            for (int key = 0; key < KEYS; key++) {
                switch (random.nextInt(4)) {
                    case 0 -> values.put("k" + key, "other");
                    case 1 -> values.remove("k" + key);
                    default -> {}
                }
            }
        }

        private String items(List<String> keys, boolean hasValues) {
            JsonArray items = new JsonArray();
            for (String key : keys.stream().filter(values::containsKey).toList()) {
                JsonObject item = Json.of("key", key);
                item.addProperty("version", 1);
                if (hasValues) {
                    item.addProperty("value", values.get(key));
                    shown++;
                }
                items.add(item);
            }
            return items.toString();
        }
    }
}
