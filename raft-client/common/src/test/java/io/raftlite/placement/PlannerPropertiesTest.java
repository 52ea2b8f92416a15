package io.raftlite.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.protocol.OverviewResponse;
import io.raftlite.protocol.OverviewResponse.Group;
import io.raftlite.protocol.OverviewResponse.Node;
import io.raftlite.protocol.OverviewResponse.Replica;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Holds the planner to its promises, in random clusters. */
class PlannerPropertiesTest {
    private static final long FIRST_SEED = Long.getLong("raft.first", 1);
    private static final int SEEDS = Integer.getInteger("raft.planner.seeds", 400);

    private static void forEachSeed(Consumer<Random> check) {
        System.out.println("seeds " + FIRST_SEED + " to " + (FIRST_SEED + SEEDS - 1));
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            try {
                // The first numbers of neighboring seeds are alike.
                check.accept(new Random(new Random(seed).nextLong()));
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError("repeat it with -Draft.first=" + seed + " -Draft.planner.seeds=1", failure);
            }
        }
    }

    private static String anyNode(OverviewResponse cluster, Random random) {
        return cluster.nodes().get(random.nextInt(cluster.nodes().size())).id();
    }

    @Test
    void each_move_gives_a_vote_to_a_node_that_can_take_the_group() {
        forEachSeed(random -> {
            OverviewResponse cluster = Clusters.random(random, 9, 40, true);
            Plan plan = random.nextBoolean()
                    ? Planner.rebalance(cluster)
                    : Planner.remove(cluster, anyNode(cluster, random));

            OverviewResponse now = cluster;
            Map<String, Long> copied = new HashMap<>();
            for (Plan.Move move : plan.moves()) {
                Group group = Clusters.find(now, move.group().name());
                Node target = cluster.node(move.to()).orElseThrow();
                assertThat(group.isCreated()).isTrue();
                assertThat(group.voters()).contains(move.from());
                assertThat(move.group().voters()).as("a replica moves once").contains(move.from());
                assertThat(group.replicas()).extracting(Replica::node).doesNotContain(move.to());
                assertThat(target.up() && !target.standby()).isTrue();
                assertThat(target.kinds()).contains(group.kind());
                assertThat(copied.merge(move.to(), group.bytes(), Long::sum))
                        .isLessThanOrEqualTo(target.availableBytes().orElse(Long.MAX_VALUE));
                now = Clusters.after(now, move);
            }
        });
    }

    @Test
    void no_move_of_a_rebalance_puts_more_voters_into_one_zone() {
        forEachSeed(random -> {
            OverviewResponse now = Clusters.random(random, 9, 40, false);

            for (Plan.Move move : Planner.rebalance(now).moves()) {
                OverviewResponse next = Clusters.after(now, move);
                String name = move.group().name();
                assertThat(zonePairs(next, Clusters.find(next, name).voters()))
                        .isLessThanOrEqualTo(
                                zonePairs(now, Clusters.find(now, name).voters()));
                now = next;
            }
        });
    }

    @Test
    void an_interrupted_rebalance_continues_with_as_many_moves_as_were_left() {
        forEachSeed(random -> {
            OverviewResponse cluster = Clusters.random(random, 9, 40, false);
            List<Plan.Move> moves = Planner.rebalance(cluster).moves();
            int done = random.nextInt(moves.size() + 1);
            OverviewResponse interrupted = Clusters.after(cluster, moves.subList(0, done));
            if (done < moves.size()) {
                Plan.Move open = moves.get(done);
                interrupted = Clusters.during(interrupted, open.group().name(), open.from(), open.to());
            }

            List<Plan.Move> rest = Planner.rebalance(interrupted).moves();

            assertThat(rest).hasSize(moves.size() - done);
            assertThat(Planner.rebalance(Clusters.after(interrupted, rest)).moves())
                    .isEmpty();
        });
    }

    @Test
    void no_placement_is_better_than_that_of_a_rebalance_or_as_good_with_fewer_moves() {
        forEachSeed(random -> {
            OverviewResponse cluster = Clusters.random(random, 5, 4, false);

            List<Plan.Move> moves = Planner.rebalance(cluster).moves();

            assertThat(score(cluster, voters(Clusters.after(cluster, moves)), Optional.empty()))
                    .isEqualTo(bestScore(cluster, new ArrayList<>(), Optional.empty()));
        });
    }

    @Test
    void a_removal_moves_only_the_replicas_of_its_node_and_finds_their_best_places() {
        forEachSeed(random -> {
            OverviewResponse cluster = Clusters.random(random, 6, 6, false);
            Optional<String> leaving = Optional.of(anyNode(cluster, random));

            List<Plan.Move> moves = Planner.remove(cluster, leaving.get()).moves();

            assertThat(moves).allMatch(move -> move.from().equals(leaving.get()));
            assertThat(score(cluster, voters(Clusters.after(cluster, moves)), leaving))
                    .isEqualTo(bestScore(cluster, new ArrayList<>(), leaving));
        });
    }

    @Test
    void groups_that_are_created_on_chosen_nodes_are_spread_over_the_zones() {
        forEachSeed(random -> {
            OverviewResponse cluster = Clusters.random(random, 7, 10, false);
            int replicas = 1 + random.nextInt(cluster.nodes().size());

            List<String> chosen = Planner.nodesOfNewGroup(cluster, "new", "store", replicas);

            assertThat(chosen).hasSize(replicas).doesNotHaveDuplicates();
            assertThat(subsets(cluster.nodes().stream().map(Node::id).toList(), replicas))
                    .allMatch(other -> zonePairs(cluster, other) >= zonePairs(cluster, chosen));
        });
    }

    private static List<List<String>> voters(OverviewResponse cluster) {
        return cluster.groups().stream().map(Group::voters).toList();
    }

    /** Tries every placement of the groups after those that are {@code placed}. */
    private static long[] bestScore(OverviewResponse cluster, List<List<String>> placed, Optional<String> leaving) {
        if (placed.size() == cluster.groups().size()) {
            return score(cluster, placed, leaving);
        }
        Group group = cluster.groups().get(placed.size());
        List<String> possible = cluster.nodes().stream()
                .filter(node -> group.voters().contains(node.id())
                        || (node.kinds().contains(group.kind())
                                && group.replicas().stream()
                                        .noneMatch(replica -> replica.node().equals(node.id()))))
                .map(Node::id)
                .toList();
        List<String> staying = group.voters().stream()
                .filter(voter -> leaving.isPresent() && !voter.equals(leaving.get()))
                .toList();
        List<long[]> scores = new ArrayList<>();
        for (List<String> voters : subsets(possible, group.voters().size())) {
            if (voters.containsAll(staying)) {
                placed.add(voters);
                scores.add(bestScore(cluster, placed, leaving));
                placed.remove(placed.size() - 1);
            }
        }
        return scores.stream().min(Arrays::compare).orElseThrow();
    }

    /** Returns, the most important first: the votes of the leaving node, the pairs in a zone, the pairs on a node, the moves. */
    private static long[] score(OverviewResponse cluster, List<List<String>> placed, Optional<String> leaving) {
        long[] score = new long[4];
        List<String> copies = new ArrayList<>();
        for (int i = 0; i < placed.size(); i++) {
            Group group = cluster.groups().get(i);
            List<String> voters = placed.get(i);
            score[0] += leaving.filter(voters::contains).isPresent() ? 1 : 0;
            score[1] += zonePairs(cluster, voters);
            score[3] += voters.stream()
                    .filter(voter -> !group.voters().contains(voter))
                    .count();
            copies.addAll(voters);
            group.replicas().stream()
                    .filter(replica -> !replica.voter())
                    .forEach(learner -> copies.add(learner.node()));
        }
        score[2] = pairs(copies);
        return score;
    }

    private static long zonePairs(OverviewResponse cluster, List<String> voters) {
        return pairs(cluster.nodes().stream()
                .filter(node -> voters.contains(node.id()) && !node.zone().isEmpty())
                .map(Node::zone)
                .toList());
    }

    private static long pairs(Collection<String> names) {
        return names.stream()
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()))
                .values()
                .stream()
                .mapToLong(count -> count * (count - 1) / 2)
                .sum();
    }

    private static List<List<String>> subsets(List<String> all, int size) {
        List<List<String>> subsets = new ArrayList<>();
        for (int bits = 0; bits < 1 << all.size(); bits++) {
            int chosen = bits;
            if (Integer.bitCount(chosen) == size) {
                subsets.add(all.stream()
                        .filter(one -> (chosen >> all.indexOf(one) & 1) == 1)
                        .toList());
            }
        }
        return subsets;
    }
}
