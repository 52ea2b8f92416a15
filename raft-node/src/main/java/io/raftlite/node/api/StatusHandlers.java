package io.raftlite.node.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftlite.EntryId;
import io.raftlite.Status;
import io.raftlite.node.http.ApiRequest;
import io.raftlite.node.http.ApiResponse;
import io.raftlite.node.http.FileTransfers;
import io.raftlite.node.http.JsonBuilder;
import io.raftlite.node.members.PeerReport;
import io.raftlite.node.storage.DiskBudget;
import io.raftlite.node.storage.DiskUsage;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** The routes for the status of this node, which are never forwarded. */
public final class StatusHandlers {
    /** The feature name for {@code If-Match} and {@code If-None-Match}, in the response with the version. */
    static final String CONDITIONS = "conditions";

    /** The feature name for transactions, leases, and keys that expire. */
    static final String TRANSACTIONS = "transactions";

    private static final int WIRE_VERSION = 1;

    private static volatile String startId = "";

    private final ServedNode node;
    private final MembershipView members;

    public StatusHandlers(ServedNode node, MembershipView members) {
        this.node = node;
        this.members = members;
    }

    /** Changes the start id, which shows other nodes that what they know about this process's groups may be outdated. */
    public static void started() {
        startId = Long.toHexString(ThreadLocalRandom.current().nextLong());
    }

    /** Returns what this node says about itself; reads the disk. */
    public ApiResponse status() {
        Status status = node.status();
        NodeReport report = node.report();
        ResourceUsage used = node.resources();
        String unreadyReason = node.obstacle();
        return new JsonBuilder()
                .put("id", status.self().value())
                .put("name", report.name())
                .put("version", Version.text())
                .put(PeerReport.START_ID, startId)
                .put("url", report.url())
                .put("clusterId", report.cluster())
                .put("logId", status.logId())
                .put("recoveries", status.configuration().recoveries())
                .put("time", Instant.now())
                .put("electionTimeoutMillis", report.electionTimeout().toMillis())
                .put("role", status.role())
                .put("term", status.term())
                .put("leader", members.leader())
                .put("commitIndex", status.commitIndex())
                .put("appliedIndex", status.appliedIndex())
                .put("lastLogIndex", status.lastIndex())
                .put("durableIndex", status.durableIndex())
                .put("firstLogIndex", status.firstIndex())
                .put("configurationIndex", status.configurationIndex())
                .put("snapshot", describe(status.snapshot(), report.snapshot().get()))
                .put("diskFull", report.isDiskFull())
                .put("disk", used.disk().map(disk -> describe(disk, used.fsyncs(), report.diskBudget())))
                .put("transfers", FileTransfers.preparing())
                .put("slow", report.slow())
                .put("failingTask", report.failingTask())
                .put("failingBackup", report.failingBackup())
                .add(report.machine().isPresent() ? report.machine().get()::write : new JsonBuilder())
                .put("security", describe(report.protection()))
                .put("halted", report.halted())
                .put("awaitsSpace", report.awaitsSpace())
                .put("parked", status.parked())
                .put("drained", report.drain().isDrained())
                .put("awaitsRestart", report.awaitsRestart())
                .put("foundsAlone", report.foundsAlone())
                .putIf(report.isStandby() && !status.configuration().isVoter(status.self()), "standby", true)
                .put("unready", unreadyReason.isEmpty() ? null : unreadyReason)
                .put("joint", status.configuration().isJoint())
                .put("transferringTo", status.transferTarget().isNone() ? null : members.name(status.transferTarget()))
                .put("members", members.describe(status))
                .response();
    }

    /** Describes the latest snapshot of this node, and those in progress. */
    private JsonBuilder describe(EntryId last, NodeReport.SnapshotReport snapshot) {
        OptionalLong saving = snapshot.savingBytes();
        return new JsonBuilder()
                .put("index", last.index())
                .put("term", last.term())
                .put("bytes", snapshot.sizeBytes())
                .put("writtenAt", snapshot.writtenAt().map(at -> at.truncatedTo(ChronoUnit.MILLIS)))
                .put("savingBytes", saving.isPresent() ? saving.getAsLong() : null)
                .put("receiving", snapshot.receiving().map(this::describe));
    }

    private JsonBuilder describe(NodeReport.Receiving receiving) {
        return new JsonBuilder()
                .put("from", members.name(receiving.from()))
                .put("index", receiving.last().index())
                .put("term", receiving.last().term())
                .put("bytes", receiving.bytes())
                .put("totalBytes", receiving.totalBytes());
    }

    private static JsonBuilder describe(DiskUsage disk, FsyncTimes fsyncs, DiskBudget budget) {
        return new JsonBuilder()
                .put("directory", disk.directory())
                .put("fastestFlushMillis", TimeUnit.NANOSECONDS.toMillis(fsyncs.fastestNanos()))
                .put("logBytes", disk.logBytes())
                .put("snapshotBytes", disk.snapshotBytes())
                .put("trashBytes", disk.trashBytes())
                .put("freeBytes", disk.freeBytes())
                .add(budget.report().map(StatusHandlers::describe).orElseGet(JsonBuilder::new));
    }

    private static JsonBuilder describe(DiskBudget.Report budget) {
        List<JsonBuilder> shortages = budget.shortages().stream()
                .map(shortage -> new JsonBuilder()
                        .put("work", shortage.work().code())
                        .put("missingBytes", shortage.missingBytes()))
                .toList();
        return new JsonBuilder()
                .put("headroomBytes", budget.headroomBytes())
                .put("reservedBytes", budget.reservedBytes())
                .put("availableBytes", budget.availableBytes())
                .put("shortages", shortages);
    }

    private static JsonBuilder describe(NodeReport.Protection protection) {
        return new JsonBuilder()
                .put("tls", protection.isEncrypted())
                .put("tokens", protection.hasTokens())
                .put("open", protection.isOpen())
                .put("certificateExpires", protection.certificateEnds());
    }

    CompletableFuture<ApiResponse> cluster(ApiRequest request) {
        Status status = node.status();
        NodeReport report = node.report();
        return completedFuture(new JsonBuilder()
                .put("clusterId", report.cluster())
                .put("name", report.clusterName())
                .put("configurationIndex", status.configurationIndex())
                .put("leader", members.leader())
                .put("members", members.describe(status))
                .response());
    }

    CompletableFuture<ApiResponse> live(ApiRequest request) {
        return completedFuture(health(!node.isStopping(), "the node is running", "the node is stopping"));
    }

    CompletableFuture<ApiResponse> ready(ApiRequest request) {
        String unreadyReason = node.obstacle();
        return completedFuture(health(
                unreadyReason.isEmpty(),
                "the node knows a leader" + (request.sender().isUnauthenticated() ? "" : shortage()),
                unreadyReason));
    }

    /** Describes a full disk or store. Such a node still serves reads, so it is ready. */
    private String shortage() {
        NodeReport report = node.report();
        return (report.isDiskFull() ? ", and its disk is full" : "")
                + report.machine()
                        .map(MachineReport::shortage)
                        .filter(lack -> !lack.isEmpty())
                        .map(lack -> ", and " + lack)
                        .orElse("");
    }

    /** Returns the response to a health check, with the reason {@code yes} or {@code no}. */
    public static ApiResponse health(boolean good, String yes, String no) {
        JsonBuilder health =
                new JsonBuilder().put("status", good ? "ok" : "unavailable").put("reason", good ? yes : no);
        return ApiResponse.json(good ? 200 : 503, ApiResponse.JSON, health);
    }

    CompletableFuture<ApiResponse> version(ApiRequest request) {
        return completedFuture(new JsonBuilder()
                .put("name", "raft-lite")
                .put("version", Version.text())
                .putIf(!request.sender().isUnauthenticated(), "java", System.getProperty("java.version"))
                .put("protocol", WIRE_VERSION)
                // Nodes of release 1.0 ask for the last three.
                .put("features", List.of(CONDITIONS, TRANSACTIONS, "tls", "events", "watch"))
                .response());
    }
}
