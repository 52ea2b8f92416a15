package io.raftlite.sim.lifecycle;

import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.catalog.CatalogCommand;
import io.raftlite.node.catalog.GroupEntry;
import io.raftlite.node.catalog.SimulatedCatalog;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that a command which the catalog has applied changes nothing when it comes again, however late. Few of those that {@link
 * LateSenders} repeat meet the one state in which a guard matters. So each old command is also tried on a copy of each later state.
 */
final class OldCommandChecker {
    private final LifecycleRun run;
    private final LifecycleChecker checker;
    private final SimulatedCatalog copy = new SimulatedCatalog();

    /** The commands of the catalog's first log, each with an index by which it was applied. */
    private final Map<CatalogCommand, Long> applied = new LinkedHashMap<>();

    private final Set<CatalogCommand> sentAgain = new HashSet<>();

    OldCommandChecker(LifecycleRun run, LifecycleChecker checker) {
        this.run = run;
        this.checker = checker;
    }

    /** Records that a node has got the result of a command, which was not refused. */
    void acknowledged(LifecycleHost sender, CatalogCommand command) {
        GroupCopy own = sender.copy(Catalog.NAME);
        if (own != null && isOfCluster(own)) {
            applied.putIfAbsent(command, checker.catalogs().latest().index());
        }
    }

    /** Returns whether a copy of the catalog has the log in which the recorded commands were applied. */
    boolean isOfCluster(GroupCopy catalog) {
        return catalog.group == checker.root()
                && catalog.logId != 0
                && catalog.group.isOfFirstLog(catalog)
                && !catalog.isInFork
                && !catalog.host.isLost();
    }

    /** Forgets the commands that the catalog may have lost. */
    void rewind(long keptIndex) {
        applied.values().removeIf(index -> index > keptIndex);
    }

    List<CatalogCommand> commands() {
        return List.copyOf(applied.keySet());
    }

    void sentAgain(CatalogCommand command) {
        sentAgain.add(command);
    }

    /** Returns whether a node has registered a fixed group, and the catalog has a repeated registration of that node now. */
    boolean hasFreedName(Catalog.State state, String group) {
        return applied.keySet().stream()
                .anyMatch(command -> command instanceof CatalogCommand.Register node
                        && node.fixedGroups().contains(group)
                        && sentAgain.contains(state.nodes().get(node.node())));
    }

    ByteBuffer encode(CatalogCommand command) {
        return copy.encode(command);
    }

    /** Checks the newest state of the first log. */
    void check(Catalog.State state) {
        for (CatalogCommand command : applied.keySet()) {
            if (mayTakeEffect(command, state)) {
                continue;
            }
            Catalog.State after = copy.after(state, command);
            boolean isSame = after.groups().equals(state.groups())
                    && after.leftovers().equals(state.leftovers())
                    && after.nodes().equals(state.nodes());
            if (!isSame) {
                checker.require(
                        false,
                        checker.root(),
                        "an old command would change the catalog",
                        command + " turns " + state + " into " + after);
            }
        }
        run.count(LifecycleSituation.OLD_COMMAND_TRIED, !applied.isEmpty());
    }

    /** Returns whether a command says too little to be told from a new one. A kind that is not listed here must never do so. */
    private static boolean mayTakeEffect(CatalogCommand command, Catalog.State state) {
        if (command instanceof CatalogCommand.Create create) {
            return state.group(create.group().name()).isEmpty();
        }
        if (command instanceof CatalogCommand.Move move) {
            return state.group(move.group()).filter(group -> fits(move, group)).isPresent();
        }
        if (command instanceof CatalogCommand.Report report) {
            // The same move is open again, and the members have not changed since it was done.
            GroupEntry reported = report.group();
            return state.group(reported.name())
                    .filter(group -> group.id().equals(reported.id())
                            && group.move().isPresent()
                            && group.move().equals(reported.move())
                            && group.members().recoveries()
                                    == reported.members().recoveries()
                            && group.members().index() == reported.members().index())
                    .isPresent();
        }
        // The nodes correct these by themselves.
        return command instanceof CatalogCommand.Register || command instanceof CatalogCommand.Forget;
    }

    /** Returns whether a move can begin, or cancels the open one. */
    private static boolean fits(CatalogCommand.Move move, GroupEntry group) {
        return group.move().isPresent()
                ? group.move().equals(Optional.of(new GroupEntry.Move(move.to(), move.from())))
                : group.members().has(move.from()) && !group.members().voters().contains(move.to());
    }
}
