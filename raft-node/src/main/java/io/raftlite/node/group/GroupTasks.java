package io.raftlite.node.group;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftNode;
import io.raftlite.node.api.StoreReport;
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
import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.StateMachine;
import io.raftlite.typed.TypedMachine;
import java.net.URI;
import java.time.Duration;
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
        var _ = engine.transport().copied().thenAccept(this::haltAsCopy);
        var _ = group.ready();
        group.everySecond("the expiry of sessions", engine::isExpiryDue, engine::expireSessions);
        group.everySecond("the check of restores", backups::isDue, backups::check);
        schedule.ifPresent(own -> host.scheduleBackups(
                lifecycle, () -> own.run(group, data.birth().cluster(), group::backup)));
        checkMembership(member);
        checkData(member);
    }

    private void registerWithHost() {
        Optional<Catalog> catalog =
                config.group().isCatalog() ? Optional.of((Catalog) data.machine()) : Optional.empty();
        RecoverableGroup recoverable = new RecoverableGroup(
                config,
                data.birth(),
                engine,
                data.directory(),
                catalog,
                this::isReady,
                () -> host.recovery().applier().held(config.group().name()).isPresent(),
                group::change);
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

    /** Returns how often the data is compared; zero for never. Equal states of other machines may have different snapshots. */
    static Duration dataInterval(NodeConfig config, StateMachine given) {
        boolean isCanonical = given instanceof StoreReport
                || (given instanceof TypedMachine && !(given instanceof DurableStateMachine));
        return config.settings().checkData().orElse(isCanonical ? Duration.ofDays(1) : Duration.ZERO);
    }

    private void checkData(LocalMember member) {
        Duration interval = dataInterval(config, data.given());
        if (!interval.isZero()) {
            ConsistencyMonitor monitor = new ConsistencyMonitor(
                    member, interval, group.report()::digestVersion, group::digest, this::haltForWrongData);
            group.conditions().follow(monitor);
            // A machine may have no state before its first command.
            host.groupChecks()
                    .addDataCheck(lifecycle, () -> monitor.isDue() && isReady() && group.hasState(), monitor::check);
        }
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
        if (lifecycle.isStopping()) {
            // The directory may belong to another group by now.
            return;
        }
        data.directory().ifPresent(directory -> directory.condemn(reason));
        group.haltWith(new IllegalStateException(reason, DamagedDataException.withRemedy(reason)));
    }
}
