package io.raftlite.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Members follow the {@link Assignment} as {@link DivisionMember} does, while their requests and their views take steady times. */
class LaggingMembersTest {
    private static final int SEEDS = 200;
    private static final int TICKS = 400;
    private static final int MAX_DELAY = 5;

    /** What the cluster has at one tick: the members, and the member at the head of each part's queue. */
    @SuppressWarnings("ArrayRecordComponent") // States are never compared.
    private record State(List<Long> members, long[] holders) {}

    /** A place in the queue of a lock, of which the member knows whether it has been granted. */
    private static final class Request {
        final long member;
        final int arrival;
        boolean isGranted;

        Request(long member, int arrival) {
            this.member = member;
            this.arrival = arrival;
        }
    }

    private static final class Run {
        final List<List<Request>> queues;
        final List<Long> members = new ArrayList<>();
        final List<State> history = new ArrayList<>();
        final TreeMap<Integer, List<Runnable>> events = new TreeMap<>();
        final List<Runnable> turns = new ArrayList<>();
        int now;

        Run(Random random) {
            queues = Stream.<List<Request>>generate(ArrayList::new)
                    .limit(1 + random.nextInt(12))
                    .toList();
            for (int count = 2 + random.nextInt(5); count > 0; count--) {
                int delay = 1 + random.nextInt(MAX_DELAY);
                int lag = random.nextInt(MAX_DELAY);
                at(random.nextInt(3 * MAX_DELAY), () -> join(delay, lag));
            }
            for (; now < TICKS; now++) {
                events.getOrDefault(now, List.of()).forEach(Runnable::run);
                events.remove(now);
                history.add(new State(
                        List.copyOf(members),
                        queues.stream()
                                .mapToLong(queue -> queue.isEmpty() ? Assignment.NOBODY : queue.getFirst().member)
                                .toArray()));
                turns.forEach(Runnable::run);
            }
        }

        void at(int tick, Runnable event) {
            events.computeIfAbsent(tick, _ -> new ArrayList<>()).add(event);
        }

        void join(int delay, int lag) {
            long id = members.size() + 1L;
            members.add(id);
            Map<Integer, Request> requests = new HashMap<>();
            turns.add(() -> rebalance(id, requests, delay, history.get(Math.max(0, now - lag))));
        }

        void rebalance(long id, Map<Integer, Request> requests, int delay, State view) {
            if (!view.members.contains(id)) {
                return;
            }
            long[] holders = Assignment.withOwnSteps(view.holders, id, requests.keySet());
            requests.forEach((part, request) -> {
                request.isGranted |= now > request.arrival && queues.get(part).getFirst() == request;
                holders[part] = request.isGranted ? id : holders[part];
            });
            long[] owners = Assignment.of(view.members, holders);
            IntStream.range(0, owners.length).forEach(part -> {
                if (owners[part] != id && requests.containsKey(part)) {
                    Request given = requests.remove(part);
                    // Only the response names the key to delete.
                    at(
                            Math.max(now, given.arrival) + delay,
                            () -> queues.get(part).remove(given));
                } else if (owners[part] == id && holders[part] == Assignment.NOBODY && !requests.containsKey(part)) {
                    Request request = new Request(id, now + delay);
                    requests.put(part, request);
                    at(request.arrival, () -> queues.get(part).add(request));
                }
            });
        }
    }

    @Test
    void the_members_come_to_rest_with_every_part_taken() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Run run = new Run(new Random(seed));

            long[] holders = run.history.getLast().holders;
            assertThat(run.events).as("requests in flight, seed %d", seed).isEmpty();
            assertThat(holders).as("seed %d", seed).isEqualTo(Assignment.of(run.members, holders));
        }
    }
}
