package io.raftlite.node.group;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftNode;
import io.raftlite.node.backup.BackupSchedule;
import io.raftlite.node.backup.NodeBackups;
import io.raftlite.node.bootstrap.NodeBootstrap;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.engine.Engine;
import io.raftlite.node.engine.GroupLifecycle;
import io.raftlite.node.host.LeadershipDrain;
import io.raftlite.node.host.NodeHost;
import io.raftlite.node.members.ConsistencyMonitor;
import io.raftlite.node.members.LocalMember;
import io.raftlite.node.members.MemberRegistration;
import io.raftlite.node.recovery.RecoverableGroup;
import io.raftlite.node.storage.DamagedDataException;
import io.raftlite.node.storage.LogGrowth;
import io.raftlite.node.threads.SerialTask;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What runs beside the requests of a group, until it stops: its periodic checks, and its part in those of the node. */
final class GroupTasks {
    private static final Logger logger = LoggerFactory.getLogger(RaftNode.class);

    private final RunningGroup group;
    private final GroupData data;
    private final NodeHost host;
    private final NodeConfig config;
    private final Engine engine;
    private final GroupLifecycle lifecycle;

    GroupTasks(RunningGroup group, GroupData data) {
        this.group = group;
        this.data = data;
        this.host = group.host();
        this.config = group.config();
        this.engine = group.engine();
        this.lifecycle = group.lifecycle();
    }

    /** Lets the log grow. Call it first, because the replay has begun. */
    void growLog() {
        if (config.settings().allowsLongLog() && data.directory().isPresent()) {
            LogGrowth growth = LogGrowth.of(
                    data.directory().get().log(),
                    host.diskBudget()::isAmple,
                    config.settings().snapshotBytes(),
                    engine::allowLongLog);
            group.everySecond("the check of its disk space", growth::isDue, growth::check);
        }
    }

    void start(LocalMember member, NodeBackups backups, Optional<BackupSchedule> schedule) {
        registerWithHost();
        var unusedCopy = engine.transport().copied().thenAccept(this::haltAsCopy);
        var unused = group.ready();
        group.everySecond("the expiry of sessions", engine::isExpiryDue, engine::expireSessions);
        group.everySecond("the check of restores", backups::isDue, backups::check);
        schedule.ifPresent(own -> host.scheduleBackups(
                lifecycle, () -> own.run(group, data.birth().cluster(), group::backup)));
        checkMembership(member);
        if (!config.settings().checkData().isZero()) {
            checkData(member);
        }
    }

    private void registerWithHost() {
        Optional<Catalog> catalog =
                config.group().isCatalog() ? Optional.of((Catalog) data.machine()) : Optional.empty();
        RecoverableGroup recoverable = new RecoverableGroup(
                config, data.birth(), engine, data.directory(), catalog, this::isReady, group::change);
        host.recovery().add(recoverable);
        lifecycle.onStop(() -> host.recovery().remove(recoverable));
        if (!config.group().isRunTime()) {
            // The nodes of a run-time group are members of the catalog.
            lifecycle.onStop(host.security()
                    .addresses()
                    .add(() -> engine.monitor().published().configuration()));
        }
        host.watchHeap(lifecycle, group::halt);
        host.groupChecks().add(lifecycle, group.conditions());
        LeadershipDrain.Group drainable =
                new LeadershipDrain.Group(config.group().name(), engine, group.callContext());
        host.drain().add(drainable);
        lifecycle.onStop(() -> host.drain().remove(drainable));
    }

    private void checkMembership(LocalMember member) {
        Optional<URI> contact =
                config.group().isRunTime() ? config.join() : NodeBootstrap.contact(config, data.birth());
        List<URI> others = new ArrayList<>(host.recovery().survivors(config));
        others.addAll(config.members().values());
        MemberRegistration joining = new MemberRegistration(
                member, contact, others, config.settings().isStandby());
        SerialTask registration = group.everySecond(
                "the check of its membership", () -> !lifecycle.isAsked() && joining.isDue(), joining::register);
        if (joining.isDue()) {
            registration.wake();
        }
    }

    private void checkData(LocalMember member) {
        ConsistencyMonitor monitor =
                new ConsistencyMonitor(member, config.settings().checkData(), group::digest, this::haltForWrongData);
        group.everySecond("the check of its data", () -> monitor.isDue() && isReady(), monitor::check);
    }

    private boolean isReady() {
        return group.obstacle().isEmpty();
    }

    /** Halts a node that runs on a copy of a member's data, because it must not vote. */
    private void haltAsCopy(String reason) {
        logger.error("{} [MEMBER] the node halts: {}", config.name(), reason);
        lifecycle.halt(new NodeException(reason));
    }

    /** Halts the node because its data is wrong, and makes all later starts with it fail. */
    private void haltForWrongData(String reason) {
        data.directory().ifPresent(directory -> directory.condemn(reason));
        group.haltWith(new IllegalStateException(reason, DamagedDataException.withRemedy(reason)));
    }
}
