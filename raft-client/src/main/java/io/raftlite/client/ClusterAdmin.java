package io.raftlite.client;

import com.google.gson.JsonObject;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.admin.AdminRequests;
import io.raftlite.client.admin.BackupClient;
import io.raftlite.client.admin.BackupSet;
import io.raftlite.client.admin.BugReportWriter;
import io.raftlite.client.admin.DataComparison;
import io.raftlite.client.admin.GroupChanges;
import io.raftlite.client.admin.GroupMover;
import io.raftlite.client.admin.GroupRequests;
import io.raftlite.client.admin.GroupsBackup;
import io.raftlite.client.admin.GroupsRestore;
import io.raftlite.client.admin.MemberChanges;
import io.raftlite.client.admin.NodeRemoval;
import io.raftlite.client.admin.NodeRepair;
import io.raftlite.client.admin.PlacementRequests;
import io.raftlite.client.admin.RecoveryRequests;
import io.raftlite.client.admin.StatusCollector;
import io.raftlite.client.admin.VersionChanges;
import io.raftlite.client.doctor.MemberLists;
import io.raftlite.client.doctor.ZoneFindings;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.ProgressListener;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.client.text.Endpoint;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.ClusterResponse;
import io.raftlite.protocol.DrainResponse;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.RecordJson;
import io.raftlite.protocol.TransferResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.CopyOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Manages a cluster: its members, its leader, its health and its backups.
 *
 * <pre>{@code
 * ClusterAdmin admin = client.admin();
 * admin.add("D", URI.create("http://host4:5000"));
 * admin.transfer("D");
 * admin.backup(Path.of("monday"));
 * }</pre>
 *
 * <p>Each method blocks until it is done, for the client's timeout at most unless its comment says otherwise. It
 * throws a {@link RaftClientException} if it fails. Members are named by their ids, or by their names if these are
 * unique. A change that may have been made is never sent again: after an {@link OutcomeUnknown}, check
 * {@link #members()}.
 */
public final class ClusterAdmin {
    private static final long POLL_MILLIS = 100;

    private final AdminRequests cluster;
    private final MemberChanges changes;

    /**
     * The current leader.
     *
     * @param id its id
     * @param name its display name
     * @param url its address
     * @param term its term
     */
    public record Leader(String id, String name, URI url, long term) {
        public Leader {
            Objects.requireNonNull(id, "id");
            Objects.requireNonNull(name, "name");
            Objects.requireNonNull(url, "url");
        }
    }

    /**
     * The name and the id of a cluster, as its backups record them.
     *
     * @param name the name that its nodes were given; that of a group ends with a slash and the group
     * @param id distinguishes clusters with the same name, and changes with a recovery
     */
    public record Identity(String name, String id) {}

    /**
     * A snapshot of a node.
     *
     * @param index the last entry that it includes
     * @param term the term of that entry
     * @param bytes its size
     */
    public record Snapshot(long index, long term, long bytes) {}

    /**
     * A backup that was written.
     *
     * @param bytes its size
     * @param sha256 its SHA-256 in hexadecimal digits
     */
    public record Backup(long bytes, String sha256) {
        public Backup {
            Objects.requireNonNull(sha256, "sha256");
        }
    }

    /**
     * The outcome of a restore.
     *
     * @param index the index in the log from which on the cluster has the data of the backup
     * @param keys the number of keys; empty if the cluster runs another state machine than the key-value store
     */
    public record Restored(long index, OptionalLong keys) {
        public Restored {
            Objects.requireNonNull(keys, "keys");
        }
    }

    /**
     * For this library only.
     *
     * @hidden
     */
    @SuppressWarnings("exports")
    public ClusterAdmin(AdminRequests requests) {
        this(new MemberChanges(requests, false, OptionalLong.empty(), ProgressListener.NONE));
    }

    private ClusterAdmin(MemberChanges changes) {
        this.cluster = changes.cluster();
        this.changes = changes;
    }

    /**
     * Returns an administrator that changes members even if the cluster might lose its majority, and whose
     * {@link #restore} replaces existing data, also with the backup of another cluster.
     */
    public ClusterAdmin forced() {
        return new ClusterAdmin(new MemberChanges(cluster, true, changes.index(), changes.transfers()));
    }

    /**
     * Returns an administrator whose changes are refused unless the configuration still has this
     * {@link Members#index()}.
     */
    public ClusterAdmin onlyAt(long configurationIndex) {
        return new ClusterAdmin(new MemberChanges(
                cluster, changes.isForced(), OptionalLong.of(configurationIndex), changes.transfers()));
    }

    /**
     * The state of a long transfer.
     *
     * @param step what happens now, for people
     * @param bytes how many bytes this step has moved; 0 if it does not count them
     * @param totalBytes about how many it will move; 0 if unknown
     */
    public record Progress(String step, long bytes, long totalBytes) {}

    /**
     * Returns an administrator that reports the progress of {@code backup}, of {@link #restore}, and of the snapshot for which
     * {@code replace} waits. The listener is called often, on the thread that has called that method.
     */
    public ClusterAdmin reportingTo(Consumer<Progress> listener) {
        Objects.requireNonNull(listener, "listener");
        return new ClusterAdmin(new MemberChanges(cluster, changes.isForced(), changes.index(), adapt(listener)));
    }

    static ProgressListener adapt(Consumer<Progress> listener) {
        return (step, bytes, totalBytes) -> listener.accept(new Progress(step, bytes, totalBytes));
    }

    /**
     * Checks whether all members hold the same data, with any state machine whose snapshots are the same wherever the
     * state is. Each member writes its state into a digest, and has ten minutes for that, or the client's timeout if
     * that is longer.
     */
    public DataCheck checkData() {
        return DataComparison.of(cluster);
    }

    /** Returns the clients and locks of the cluster, from the nodes that respond. */
    public Usage usage() {
        return Usage.fetch(cluster);
    }

    /** Returns what each token uses of the nodes that respond. It is empty for the administrator of one group. */
    public List<Usage.Token> usageOfTokens() {
        return Usage.tokens(cluster);
    }

    /** Returns the locks, elections and semaphores that {@link RaftClient#deletePrefix} would remove. The token must cover the prefix. */
    public List<Usage.Lock> locks(String prefix) {
        return Usage.locks(cluster, prefix);
    }

    /**
     * Counts the changes of keys for a time, by the part of the key up to its first slash. It reads no keys. The result
     * is empty if the nodes have another state machine.
     */
    public SortedMap<String, Long> countChanges(Duration time) throws InterruptedException {
        return Usage.changes(cluster, time);
    }

    /** Returns the logs of all nodes, to follow them or to set their level. */
    public ClusterLog log() {
        return new ClusterLog(cluster);
    }

    /** Returns the status of every node. Nodes that do not respond are included, so this never fails. */
    public ClusterStatus status() {
        return StatusCollector.status(cluster);
    }

    /**
     * Returns who can use the nodes that have responded, and how long their certificates are valid, in sentences. Empty
     * if there is nothing to say.
     */
    public List<String> protection(ClusterStatus status) {
        return new StatusCollector(cluster).protection(status);
    }

    /**
     * Examines every node, and returns the problems with advice; never fails. During an election or a change of
     * members, it checks again after a moment, which takes a few more seconds. If the nodes serve several groups, it examines
     * each of them.
     */
    public Examination examine() {
        return new StatusCollector(cluster).examine();
    }

    /** Returns the size of the log and the snapshots at the node with this address; empty if it does not respond or has no disk. */
    public OptionalLong diskBytes(URI node) {
        return cluster.status(node).join().disk().stream()
                .mapToLong(disk -> disk.logBytes() + disk.snapshotBytes())
                .findAny();
    }

    /** Returns the name and the id of the cluster. */
    public Identity identity() {
        ClusterResponse response =
                RecordJson.read(ClusterResponse.class, cluster.call(ClientRequest.get(ApiRoute.CLUSTER)));
        return new Identity(response.name(), response.clusterId());
    }

    /**
     * Returns the member list of the leader, which alone knows the progress of the others. Without a leader, it is the
     * list of one node, and {@link Members#leader()} is empty.
     */
    public Members members() {
        return changes.members();
    }

    /**
     * Adds a member. It becomes a voter once it has caught up; this method does not wait for that.
     *
     * @param id its id; ignored if the ids of all members are their addresses, because the new one then follows that
     *     rule
     * @param url its address: only scheme, host and port, also in a group
     */
    public Members add(String id, URI url) {
        return changes.add(id, url, true);
    }

    /** Adds a member that receives all entries, but does not vote until it is promoted. */
    public Members addLearner(String id, URI url) {
        return changes.add(id, url, false);
    }

    /** Makes a learner a voter, once it has caught up. */
    public Members promote(String id) {
        return changes.make("promote", id);
    }

    /** Makes a voter a learner, which still receives all entries. */
    public Members demote(String id) {
        return changes.make("demote", id);
    }

    /** Removes a member. You can stop it afterwards. */
    public Members remove(String id) {
        return changes.make("remove", id);
    }

    /** Changes the address of a member. */
    public Members move(String id, URI url) {
        return changes.move(id, url);
    }

    /**
     * Adds a member, and waits until it could vote. Then it gets the vote of the old one, which is removed in the same
     * step, so that the number of voters stays the same.
     *
     * <p>If a step fails, the cluster stays as it is after the previous step, which is safe. Call this again to
     * continue.
     *
     * @param wait how long the new member may take to catch up
     */
    public Members replace(String old, String id, URI url, Duration wait) throws InterruptedException {
        return replace(old, id, url, wait, members -> {});
    }

    /** Also passes the member list to {@code progress}, when the new member is added and when it votes. */
    public Members replace(String old, String id, URI url, Duration wait, Consumer<Members> progress)
            throws InterruptedException {
        return changes.replace(old, id, url, wait, progress);
    }

    /**
     * Returns what {@link #repair} would do, and changes nothing.
     *
     * @throws RaftClientException as {@code repair} does, if it can repair no group
     */
    public Repair planRepair(String id) throws InterruptedException {
        return new NodeRepair(changes, id).plan();
    }

    /**
     * Brings back a member whose disk was wiped, damaged, or replaced by an old copy, under its own id and address. It must run; if it
     * cannot start, move its directory aside first. On nodes with groups, this repairs every group where the others refuse the member or
     * its copy is damaged or outdated, and leaves the rest alone. The member never leaves a group, and nothing is deleted. After any failure, call
     * this again to continue.
     *
     * <p>It fails with the code {@code invalid-change} if the member is sound, {@code no-quorum} if the other voters are no majority,
     * and {@code restart-needed} if the node cannot move a damaged copy aside while it runs. With the second and the third, the other groups are repaired first.
     *
     * @param wait how long the member may take to catch up in one group
     * @param steps gets a sentence whenever groups are done
     */
    public Repair repair(String id, Duration wait, Consumer<String> steps) throws InterruptedException {
        return new NodeRepair(changes, id).execute(wait, steps);
    }

    /** Like {@link #raiseVersion(int)}, to the highest version that any member knows. It returns 1 for a program without versions. */
    public int raiseVersion() {
        VersionChanges versions = new VersionChanges(cluster);
        return versions.raise(versions.read(), OptionalInt.empty());
    }

    /**
     * Raises the replicated version of the group, unless it has at least this one, and returns the version in force. It can be repeated, but
     * not undone: a release that does not know the version can no longer run the group. With groups, it needs the client of one.
     *
     * @throws Refused with the code {@code conflict} if a member does not know the version, or does not respond; the message names it
     */
    public int raiseVersion(int version) {
        VersionChanges versions = new VersionChanges(cluster);
        return versions.raise(versions.read(), OptionalInt.of(version));
    }

    /** Transfers leadership to the best suited member, and returns the new leader. */
    public Leader transfer() {
        return transfer(Optional.empty());
    }

    /** Transfers leadership to a member; does nothing if it already leads. */
    public Leader transfer(String id) {
        return transfer(Optional.of(MemberChanges.requireId(id)));
    }

    private Leader transfer(Optional<String> id) {
        JsonObject body = new JsonObject();
        id.ifPresent(wanted -> body.addProperty("to", wanted));
        JsonObject json;
        try {
            json = cluster.call(ClientRequest.post(ApiRoute.TRANSFER, body));
        } catch (Refused refused) {
            return status().leader()
                    .filter(leader -> id.equals(Optional.of(leader.id())) || id.equals(Optional.of(leader.name())))
                    .map(leader -> new Leader(leader.id(), leader.name(), leader.url(), leader.term()))
                    .orElseThrow(() -> refused);
        }
        TransferResponse response = RecordJson.read(TransferResponse.class, json);
        return response.leader()
                .flatMap(leader -> leader.url()
                        .flatMap(Endpoint::member)
                        .map(url -> new Leader(
                                leader.id(),
                                leader.name().isEmpty() ? leader.id() : leader.name(),
                                url,
                                response.term())))
                .orElseThrow(() -> new OutcomeUnknown(
                        "the leader has stepped down, and the new leader is not known yet",
                        ErrorCodes.NO_LEADER,
                        Advice.of("check again in a moment: ", Advice.STATUS)));
    }

    /**
     * Makes a node give up its leaderships in all groups and take none, also after a restart, until {@link #undrain}. It still leads
     * where no other member can. The node must run. With groups, this needs a client that is not that of a group.
     *
     * @return whether it leads nothing within {@code wait}; it is drained in any case
     */
    public boolean drain(String id, Duration wait) throws InterruptedException {
        Deadline deadline = Deadline.in(wait);
        URI node = port(id);
        long leads = leads(node, ClientRequest.put(ApiRoute.DRAIN, "", new JsonObject()));
        while (leads > 0 && !deadline.isOver()) {
            Thread.sleep(POLL_MILLIS);
            leads = leads(node, ClientRequest.get(ApiRoute.DRAIN));
        }
        return leads == 0;
    }

    private long leads(URI node, ClientRequest drain) {
        return RecordJson.read(DrainResponse.class, cluster.call(node, drain)).leads();
    }

    /** Lets a node take leaderships again. */
    public void undrain(String id) {
        cluster.call(port(id), ClientRequest.delete(ApiRoute.DRAIN, ""));
    }

    /**
     * Deletes one of the {@linkplain Groups#orphans orphans}: the copy of a group at one node. The node refuses if it is a member of
     * the group.
     *
     * @return whether there was a copy
     */
    public boolean pruneGroup(String name, String node) {
        // Checks the name.
        var _ = Endpoint.requireGroup(name);
        return Json.isTrue(cluster.call(port(node), ClientRequest.delete(ApiRoute.LEFTOVER, name)), "deleted");
    }

    /**
     * Removes the deleted copies of a group from the trash of every node now, so that they cannot be brought back. A group that
     * has the name now is not affected, and neither are backups. It can be repeated.
     *
     * @return the number of copies that were removed
     * @throws Refused with the code {@code conflict} if a node may still have a copy; the other nodes have removed theirs
     */
    public int purgeGroup(String name) {
        // Checks the name.
        var _ = Endpoint.requireGroup(name);
        return new GroupRequests(cluster).purge(name);
    }

    /**
     * Plans how the survivors continue without these nodes, and changes nothing. It needs no leader, and has ten minutes. With groups,
     * it needs a client that is not that of a group.
     *
     * @param lost the ids, names or addresses of the nodes that are lost for good; none to withdraw a plan that is stored
     * @throws Refused with the code {@code unsafe} if one of them responds with data, or another member does not respond
     */
    public Recovery planRecovery(Collection<String> lost) {
        return new RecoveryRequests(cluster).plan(lost);
    }

    /**
     * Has each survivor store a plan of {@link #planRecovery}, which it applies at its next start. Entries that only the lost nodes
     * have are gone then, and those nodes must never start again with their data. After a failure, plan again and repeat this.
     *
     * @throws Refused with the code {@code conflict} if the plan is no longer what the survivors would do
     */
    public Recovery recover(Recovery plan) {
        return new RecoveryRequests(cluster).stage(plan);
    }

    private URI port(String id) {
        ClusterStatus status = status();
        return (status.needsGroup()
                        ? new GroupRequests(cluster).node(id)
                        : MemberLists.find(status.nodes(), id, NodeStatus::id, NodeStatus::name)
                                .map(NodeStatus::url))
                .orElseThrow(() ->
                        new Refused("no node '" + id + "' responds", ClientCodes.NO_SUCH_NODE, Advice.SEE_STATUS));
    }

    /** Makes the leader, if known, or else any node save a snapshot and shorten its log, within ten minutes. */
    public Snapshot snapshot() {
        // The timeout covers finding a node that responds. Saving may then take ten minutes.
        var _ = cluster.call(ClientRequest.get(ApiRoute.STATUS));
        return snapshot(cluster.call(ClientRequest.post(ApiRoute.SNAPSHOT, new JsonObject())));
    }

    /** Makes this node save a snapshot and shorten its log. */
    public Snapshot snapshot(String id) {
        URI node = MemberLists.find(StatusCollector.awaitStatus(cluster).nodes(), id, NodeStatus::id, NodeStatus::name)
                .map(NodeStatus::url)
                .orElseThrow(() ->
                        new Refused("there is no node '" + id + "'", ClientCodes.NO_SUCH_NODE, Advice.SEE_STATUS));
        var _ = cluster.call(node, ClientRequest.get(ApiRoute.STATUS));
        return snapshot(cluster.call(node, ClientRequest.post(ApiRoute.SNAPSHOT, new JsonObject())));
    }

    private static Snapshot snapshot(JsonObject json) {
        return new Snapshot(Json.number(json, "index"), Json.number(json, "term"), Json.number(json, "bytes"));
    }

    /**
     * Saves the data of the cluster to a file, which appears only when it is complete. There is no timeout while the
     * node copies its state or keeps sending.
     *
     * @param options {@link java.nio.file.StandardCopyOption#REPLACE_EXISTING}, or nothing to keep an existing file
     * @throws IOException if the file exists or cannot be written
     */
    public Backup backup(Path file, CopyOption... options) throws IOException {
        return saved(new BackupClient(cluster, changes.transfers()).toFile(file, options));
    }

    /**
     * Writes the data of the cluster to a stream, which stays open. If this fails, discard what was written.
     *
     * @throws IOException if the stream cannot be written
     */
    public Backup backup(OutputStream stream) throws IOException {
        return saved(new BackupClient(cluster, changes.transfers()).toStream(stream));
    }

    private static Backup saved(BackupClient.Backup backup) {
        return new Backup(backup.bytes(), backup.sha256());
    }

    /**
     * Collects what a bug report needs from all reachable nodes in an archive that appears only when it is complete:
     * a zip. It has the status, the settings, the latest lines
     * of the log, the metrics, the threads and the timing of the disk; no keys, values, commands or secrets. With tokens,
     * an administrator's is needed for all of it.
     *
     * @param options as for {@link #backup(Path, CopyOption...)}
     * @throws RaftClientException.Unavailable if no node responds; no file is written then
     * @throws IOException if the file exists or cannot be written
     */
    public BugReport writeBugReport(Path file, CopyOption... options) throws IOException {
        return new BugReportWriter(examine(), cluster).write(file, options);
    }

    /**
     * Returns the names of the groups of the cluster, without the catalog; none if the nodes have one cluster instead. See
     * {@link RaftClient#group}.
     *
     * @throws RaftClientException.Unavailable if no node responds
     */
    public SortedSet<String> groups() {
        return listGroups().all().stream()
                .filter(group -> !group.isCatalog())
                .map(Groups.Group::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns whether the first endpoint that responds is the port of a node with groups; false if none does. Nothing is retried. */
    public boolean hasGroups() {
        return new GroupRequests(cluster).hasGroups();
    }

    /**
     * Returns the groups of the cluster with their nodes, also those that the endpoints do not have. Like the methods that
     * change groups, it needs a client that is not that of a group.
     *
     * @throws RaftClientException.Unavailable if no node responds
     */
    public Groups listGroups() {
        return new GroupRequests(cluster).list();
    }

    /**
     * Creates a group. Like {@link #moveGroup} and {@link #deleteGroup}, it needs a majority of the catalog's voters, continues in the
     * cluster if this method returns or fails early, and can be repeated. An attempt that a node executes late never hits a later
     * group of that name.
     *
     * @param kind {@code store}, or one that the program of the nodes has registered
     * @param nodes the ids or names of its first members; none for all nodes
     * @return whether the group has elected a leader within {@code wait}
     */
    public boolean createGroup(String name, String kind, Collection<String> nodes, Duration wait) {
        return new GroupChanges(cluster).create(name, kind, nodes, wait);
    }

    /** Creates a group with this many voters, which a node chooses by the rules of {@link #chooseNodes}. It can be repeated. */
    public boolean createGroup(String name, String kind, int replicas, Duration wait) {
        return new GroupChanges(cluster).create(Endpoint.requireGroup(name), kind, requireReplicas(replicas), wait);
    }

    /**
     * Returns the ids of the best nodes for a new group: in different zones, and with the fewest groups. Only nodes that respond,
     * can run the kind, and have disk space are chosen. If the group exists with that many voters, it returns those.
     *
     * @throws Refused with the code {@code invalid-change} if too few nodes can take it, or it has another number of voters
     */
    public List<String> chooseNodes(String name, String kind, int replicas) {
        return PlacementRequests.chooseNodes(cluster, Endpoint.requireGroup(name), kind, requireReplicas(replicas));
    }

    private static int requireReplicas(int replicas) {
        if (replicas < 1) {
            throw new IllegalArgumentException("replicas " + replicas + " must be 1 or more");
        }
        return replicas;
    }

    /**
     * Creates a group with the state in a backup. Its indexes, terms and time continue above those of the backup. With the same
     * file it can be repeated.
     *
     * @return whether the group has elected a leader within {@code wait} after a node has read the file
     * @throws IOException if the file cannot be read
     * @throws Refused with the code {@code unsafe} unless a majority of its nodes responds
     */
    public boolean createGroup(String name, String kind, Collection<String> nodes, Path backup, Duration wait)
            throws IOException {
        return new GroupChanges(cluster)
                .createFromBackup(new BackupClient(cluster, changes.transfers()), name, kind, nodes, backup, wait);
    }

    /**
     * Moves a member of a run-time group to another node. The old node may be down. The opposite move cancels one that is in
     * progress.
     *
     * @return whether the new node has the vote of the old one within {@code wait}
     */
    public boolean moveGroup(String name, String from, String to, Duration wait) {
        return new GroupChanges(cluster).move(name, from, to, wait);
    }

    /**
     * Plans the fewest moves that spread the voters of each run-time group over the zones, and then give all nodes equally many
     * groups. It changes nothing. Each group keeps its number of voters, and goes only to nodes that respond, can run its kind,
     * and have the disk space.
     */
    public MovePlan planRebalance() {
        return PlacementRequests.of(cluster).rebalance();
    }

    /**
     * Plans the moves that take the votes of a node in run-time groups to other nodes, by the rules of {@link #planRebalance}. It
     * changes nothing. The node may be down. {@link #removeNode} makes these moves, and then removes the node.
     */
    public MovePlan planRemoval(String node) {
        return PlacementRequests.of(cluster).remove(node);
    }

    /**
     * Removes a node from all groups, and from the cluster. Its votes in run-time groups move to other nodes first, so these groups
     * keep their number of voters unless no node can take them, or this is {@link #forced()}. The node may be down. After a failure,
     * call this again to continue.
     *
     * @param wait how long the move of each group may take
     * @param steps gets a sentence for people about each step, on the calling thread
     * @return the groups that it has left
     * @throws Refused with the code {@code no-such-node} if no group has it
     */
    public SortedSet<String> removeNode(String node, Duration wait, Consumer<String> steps)
            throws InterruptedException {
        requireGroups("remove()");
        return new NodeRemoval(changes, node, steps).remove(wait);
    }

    /** Does what {@link #replace} does in every group of a node; otherwise like {@link #removeNode}. The new node must run. */
    public SortedSet<String> replaceNode(String old, String id, URI url, Duration wait, Consumer<String> steps)
            throws InterruptedException {
        URI address = MemberChanges.normalized(url);
        requireGroups("replace()");
        return new NodeRemoval(changes, old, steps).replace(MemberChanges.requireId(id), address, wait);
    }

    /**
     * Describes, for people, the groups with three voters or more that the failure of one zone would stop; empty if there are none.
     * {@link #examine} reports the same with advice, but asks every group.
     */
    public List<String> zoneRisks() {
        return ZoneFindings.risks(new GroupRequests(cluster).overview());
    }

    /**
     * Makes the moves of a plan, and returns when all are done. Those of a group that was deleted meanwhile are left out. After a
     * failure or an interrupt, the cluster completes the moves that have begun; plan again to continue with the others.
     *
     * @param parallel how many groups move at a time
     * @param wait how long each move may take
     * @param onMoved gets each move when it is done, on the calling thread
     * @throws Refused with the code {@code not-caught-up} if a move takes longer, or {@code conflict} if the voters of a group have
     *     changed since the plan was made
     */
    public void moveGroups(MovePlan plan, int parallel, Duration wait, Consumer<MovePlan.Move> onMoved)
            throws InterruptedException {
        if (parallel < 1) {
            throw new IllegalArgumentException("parallel " + parallel + " must be 1 or more");
        }
        new GroupMover(cluster, plan.moves(), wait).run(parallel, onMoved);
    }

    /**
     * Deletes a run-time group with its data, if it exists. A node that is down deletes its data when it is back. Each node
     * keeps the files in its trash for up to a day, or until {@link #purgeGroup}.
     *
     * @return whether so many members have deleted it within {@code wait} that the others can never serve it again
     */
    public boolean deleteGroup(String name, Duration wait) {
        return new GroupChanges(cluster).delete(name, false, wait);
    }

    /**
     * Deletes a group as {@link #deleteGroup} does, but refuses a wrong name. It can be repeated while any node has a copy.
     *
     * @throws Refused with the code {@code unknown-group} if there is nothing to delete
     */
    public boolean deleteExistingGroup(String name, Duration wait) {
        return new GroupChanges(cluster).delete(name, true, wait);
    }

    /**
     * Restores a backup into the cluster, which must be empty unless this is {@link #forced()}. There is no timeout
     * while the node works on it.
     *
     * @throws IOException if the file cannot be read
     */
    public Restored restore(Path file) throws IOException {
        BackupClient.Restored restored =
                new BackupClient(cluster, changes.transfers()).restore(file, changes.isForced());
        return new Restored(restored.index(), restored.keys());
    }

    /**
     * Saves each group to a file in a directory, at its own moment, beside a list of the groups. A group that fails does not stop
     * the others; the first failure is thrown at the end.
     *
     * <p>Without a catalog, a group is left out if all its nodes are {@linkplain Groups#unreachable down}. No progress is reported.
     *
     * @param options as for {@link #backup(Path, CopyOption...)}
     * @return the backups by group
     */
    public SortedMap<String, Backup> backupGroups(Path directory, CopyOption... options) throws IOException {
        requireGroups("backup()");
        SortedMap<String, Backup> backups = new TreeMap<>();
        GroupsBackup.begin(cluster, listGroups(), directory, options)
                .saveAll()
                .forEach((group, backup) -> backups.put(group, saved(backup)));
        return backups;
    }

    /**
     * Restores each group from its backup with the highest index, and creates the groups that are missing. A group with other data
     * needs {@link #forced()}. A group that fails does not stop the others; the first failure is thrown at the end. No progress
     * is reported.
     *
     * @param paths a directory of {@link #backupGroups}, or those of the scheduled backups of all nodes; also files to choose in them
     * @return the names of the groups
     * @throws Refused with the code {@code bad-backup} if a group has no good backup, or several; nothing is restored then
     */
    public SortedSet<String> restoreGroups(List<Path> paths) throws IOException {
        if (paths.isEmpty()) {
            throw new IllegalArgumentException("give at least one directory of backups");
        }
        requireGroups("restore()");
        return new GroupsRestore(cluster, BackupSet.read(paths), changes.isForced()).restoreAll();
    }

    private void requireGroups(String instead) {
        // The list waits for a node to respond, and fails if none does.
        if (!hasGroups() && listGroups().all().isEmpty()) {
            throw new Refused("these nodes have no groups", ErrorCodes.NO_SUCH_PATH, "call ClusterAdmin." + instead);
        }
    }

    /**
     * For this library only.
     *
     * @hidden
     */
    @SuppressWarnings("exports")
    public AdminRequests requests() {
        return cluster;
    }
}
