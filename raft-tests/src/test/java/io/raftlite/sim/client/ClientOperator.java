package io.raftlite.sim.client;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.NodeId;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.sim.jvm.AdminCommand;
import io.raftlite.sim.jvm.ProcessHost;
import io.raftlite.sim.jvm.SimSockets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The machine from which an operator restores backups and removes nodes, with the shipped client. It reaches every node, unless their names lead to a {@link SecondCluster}. */
final class ClientOperator extends ProcessHost {
    private static final Path BACKUP = MemoryVolume.DATA.resolveSibling("backup");

    private static final NodeId ID = NodeId.of("operator");

    private final ClientRun run;

    ClientOperator(ClientRun run) {
        super(ID, run, run.randomOf(ID));
        this.run = run;
    }

    /** Takes a backup, and restores it after a time; blocks. */
    void restoreAfter(long nanos) {
        StoreLedger ledger = run.restoredLedger();
        long firstIndex = ledger.index();
        if (!execute(admin -> admin.backup(BACKUP, StandardCopyOption.REPLACE_EXISTING))) {
            return;
        }
        long lastIndex = ledger.index();
        run.threads().sleep(nanos);
        run.progress().disturb(0);
        if (execute(admin -> admin.forced().restore(BACKUP))) {
            run.count(ClientSituation.STORE_RESTORED, true);
            var restored = ledger.valuesAt(ledger.data(), ledger.restoreIndex());
            run.require(
                    ClientRule.DATA,
                    ledger.restoreIndex() > lastIndex
                            && ledger.anyStateSince(
                                    firstIndex,
                                    at -> at <= lastIndex && restored.equals(ledger.valuesAt(ledger.data(), at))),
                    () -> "a restore does not give the keys of its backup: " + restored);
        }
        run.progress().disturb(0);
    }

    /** Returns whether the node was removed; blocks. */
    boolean remove(NodeId node, boolean demotesFirst) {
        return (!demotesFirst || execute(admin -> admin.demote(node.value())))
                && execute(admin -> admin.remove(node.value()));
    }

    private boolean execute(AdminCommand command) {
        CompletableFuture<Boolean> isDone = new CompletableFuture<>();
        List<URI> endpoints =
                run.plan().access().hasSecondCluster() ? List.of(SimSockets.address(SimBalancer.ID)) : run.addresses();
        jvm().enterIn(0, () -> {
            try (RaftClient client = RaftClient.connect(endpoints)) {
                command.run((run.plan().hasGroups()
                                ? client.group(run.restoredLedger().group())
                                : client)
                        .admin());
                isDone.complete(true);
            } catch (RaftClientException failure) {
                note(() -> "fails: " + failure.getMessage());
                isDone.complete(false);
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            } catch (InterruptedException impossible) {
                throw new IllegalStateException(impossible);
            }
        });
        run.threads().await(isDone::isDone, 120 * SECOND);
        run.require(ClientRule.PROGRESS, isDone.isDone(), () -> "a call does not end by its timeout: the operator's");
        return isDone.getNow(false);
    }
}
