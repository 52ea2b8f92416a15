package io.raftlite.http.admission;

import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.Handshake;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.bootstrap.Evidence;
import io.raftlite.bootstrap.OwnRecovery;
import io.raftlite.bootstrap.PeerDisk;
import io.raftlite.bootstrap.RecoveryNotice;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.codec.WireHeaders;
import java.net.URI;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/**
 * Builds the handshake headers of this node's messages: its identity, the run id of its process, its address, the id of its
 * log, and its newest configuration.
 */
public final class LocalHandshake {
    private final String cluster;
    private final NodeId id;
    private final String name;
    private final long incarnation;
    private final long run = 1 + ThreadLocalRandom.current().nextLong(1L << 52);
    private volatile Optional<URI> address = Optional.empty();
    private volatile long configuration = WireHeaders.ANY_CONFIGURATION;
    private volatile long committedConfiguration = DuplicateDetector.NOT_COMMITTED;

    /** The index of the newest configuration that is known to be committed; without a status, every one counts as that. */
    private volatile long bindingConfiguration = Long.MAX_VALUE;

    private volatile long logId;
    private volatile long firstIndex = 1;
    private volatile Optional<String> clusterWithoutBackup = Optional.empty();
    private volatile BiConsumer<NodeId, Refusal> onRefusal = (peer, refusal) -> {};
    private volatile Set<String> reportedCodes = Set.of();
    private volatile long recoveries;
    private volatile RecoveryNotice notice = RecoveryNotice.NONE;
    private volatile OwnRecovery ownRecovery = OwnRecovery.UNCHECKED;
    private volatile boolean hasLeader;
    private volatile String clusterName = "";
    private final Set<NodeId> withoutBackup = ConcurrentHashMap.newKeySet();
    private final AtomicLong version = new AtomicLong();

    public LocalHandshake(String cluster, NodeId id, String name, long incarnation) {
        this.cluster = cluster;
        this.id = id;
        this.name = name;
        this.incarnation = incarnation;
    }

    String cluster() {
        return cluster;
    }

    NodeId id() {
        return id;
    }

    public String name() {
        return name;
    }

    long incarnation() {
        return incarnation;
    }

    public void clusterWithoutBackup(String other) {
        clusterWithoutBackup = Optional.of(other);
    }

    /** Returns whether a cluster differs from this node's only in that it has not started from a backup. */
    boolean isWithoutBackup(String other) {
        return clusterWithoutBackup.filter(other::equals).isPresent();
    }

    /** Records the cluster id with which a founder of another one has called. */
    void calledWith(NodeId founder, String other) {
        if (isWithoutBackup(other)) {
            withoutBackup.add(founder);
        } else {
            withoutBackup.remove(founder);
        }
    }

    /**
     * Returns what the refusal of a founder shows. An empty one refuses because of its cluster id. Unless it only lacks our backup, it
     * has another list of founders, and may bootstrap a cluster with those. So it counts as missing.
     */
    public Optional<Evidence> ofRefusal(NodeId founder, Refusal refusal) {
        return refusal.evidence()
                .map(said -> said.kind() == Evidence.Kind.EMPTY && !withoutBackup.contains(founder)
                        ? Evidence.UNREACHABLE
                        : said);
    }

    public void setAddress(URI url) {
        address = Optional.of(url);
    }

    /** Sets the index of the newest configuration, and whether it is committed. */
    public void setConfiguration(long index, boolean isCommitted) {
        long committed = isCommitted ? index : DuplicateDetector.NOT_COMMITTED;
        // This is called in every iteration of the event loop, so write only on a change.
        if (index != configuration || committed != committedConfiguration) {
            configuration = index;
            committedConfiguration = committed;
            changed();
        }
    }

    /** Returns the index of the newest configuration, {@link DuplicateDetector#NOT_COMMITTED} if it is not known to be committed. */
    public long committedConfiguration() {
        return committedConfiguration;
    }

    public boolean hasInitialConfiguration() {
        return configuration == 0;
    }

    /** Takes the state of this node's log. It is called in every iteration of the event loop, so it writes only on a change. */
    public void log(Status status) {
        // The first index matters only while there is no committed id.
        if (status.logId() != logId || (status.logId() == 0 && status.firstIndex() != firstIndex)) {
            logId = status.logId();
            firstIndex = status.firstIndex();
            changed();
        }
        if (status.committedConfigurationIndex() != bindingConfiguration) {
            bindingConfiguration = status.committedConfigurationIndex();
            changed();
        }
        if (recoveries != status.configuration().recoveries()) {
            recoveries = status.configuration().recoveries();
        }
        if (hasLeader == status.leader().isNone()) {
            hasLeader = !hasLeader;
        }
    }

    /** Returns whether this node knows an id as committed that differs from {@code id}. 0 is no id. */
    public boolean hasCommittedOtherLog(long id) {
        long committed = logId;
        return id != 0 && committed != 0 && id != committed;
    }

    /** Hands the refusals with these codes to a listener, which logs them in place of the transport. */
    public void onRefusal(Set<String> codes, BiConsumer<NodeId, Refusal> listener) {
        onRefusal = listener;
        reportedCodes = codes;
    }

    public boolean isReported(Refusal refusal) {
        return reportedCodes.contains(refusal.code());
    }

    /** Reports that this node has refused a peer, or that the peer has refused it. */
    public void refused(NodeId peer, Refusal refusal) {
        if (isReported(refusal)) {
            onRefusal.accept(peer, refusal);
        }
    }

    public void clusterName(String ofCluster) {
        clusterName = ofCluster;
    }

    /** Returns whether a sender is of a cluster with the name of this one, and another id. A recovery or a restore leads to that. */
    boolean isNamesake(WireHeaders sender) {
        return !clusterName.isEmpty()
                && clusterName.equals(sender.clusterName())
                && !cluster.equals(sender.envelope().cluster());
    }

    /** Returns what this node has of the group, for a sender of the same cluster name that has no log; else nothing. */
    public Optional<Evidence> describeTo(WireHeaders sender) {
        boolean isOfSameCluster = cluster.equals(sender.envelope().cluster());
        if (!(isOfSameCluster || isNamesake(sender))
                || sender.run() == WireHeaders.NO_RUN
                || Evidence.showsLog(sender.handshake())) {
            return Optional.empty();
        }
        boolean isRecovered = recoveries > 0;
        if (isRecovered || logId != 0 || (configuration > 0 && configuration != WireHeaders.ANY_CONFIGURATION)) {
            Evidence.Kind kind =
                    isRecovered && ownRecovery.givesProof() ? Evidence.Kind.RECOVERED_LOG : Evidence.Kind.LOG;
            return Optional.of(new Evidence(kind, isOfSameCluster, hasLeader, false, ""));
        }
        // Another node at a founder's address cannot respond for that founder.
        if (isOfSameCluster || !id.equals(sender.envelope().to())) {
            return Optional.empty();
        }
        return Optional.of(clusterWithoutBackup.isPresent() ? Evidence.BACKUP : Evidence.EMPTY);
    }

    /**
     * Returns the proof of a recovery, for a sender of another cluster id that has recorded this disk. So a non-member learns only a
     * count and a position, and only if it has been a member.
     */
    PeerDisk recoveryFor(WireHeaders sender) {
        boolean isLeftOut = sender.toIncarnation() == incarnation
                && !cluster.equals(sender.envelope().cluster());
        EntryId bindsAt = ownRecovery.binding().getOrDefault(sender.envelope().cluster(), EntryId.ZERO);
        return isLeftOut && recoveries > 0 && ownRecovery.givesProof()
                ? new PeerDisk(incarnation, recoveries, configuration == 0, bindsAt)
                : PeerDisk.UNKNOWN;
    }

    public void setOwnRecovery(OwnRecovery recovery) {
        ownRecovery = recovery;
    }

    /** See {@link WireHeaders#notice}. It stays the same object until it changes. */
    public RecoveryNotice notice() {
        return notice;
    }

    public void setNotice(RecoveryNotice next) {
        notice = next;
    }

    /** Returns what a request shows of a sender of the same cluster name that has a log; else nothing. */
    Optional<Evidence> ofCaller(WireHeaders sender) {
        boolean isOfSameCluster = cluster.equals(sender.envelope().cluster());
        Handshake other = sender.handshake();
        if (!(isOfSameCluster || isNamesake(sender)) || !(Evidence.showsLog(other) || other.peerIncarnation() != 0)) {
            return Optional.empty();
        }
        boolean isLed = sender.hasLeader().orElse(false);
        return Optional.of(Evidence.ofCaller(handshake(WireHeaders.UNBOUND), other, isOfSameCluster, isLed)
                .at(sender.address().map(URI::toString).orElse("")));
    }

    /** Makes all channels check their senders again; call it after a change of anything that admission depends on. */
    public void changed() {
        version.incrementAndGet();
    }

    long version() {
        return version.get();
    }

    /** Returns the envelope of a request that is not a Raft message, such as a call. */
    public Envelope envelope(NodeId to, long nonce) {
        return new Envelope(cluster, id, to, incarnation, 0, nonce);
    }

    /** Returns this node's handshake for a peer that it knows with this incarnation. */
    Handshake handshake(long peerIncarnation) {
        return new Handshake(incarnation, peerIncarnation, logId, configuration);
    }

    /** Judges the requests of a sender that this node knows with this incarnation. */
    Handshake.Verdict judge(Handshake sender, long peerIncarnation) {
        return handshake(peerIncarnation).judge(sender, firstIndex, bindingConfiguration);
    }

    /**
     * Returns the headers of a message. The handshake of a request of the protocol counts, because the log may have changed since
     * the request was made.
     *
     * @param toIncarnation the one that the receiver must have, or {@link WireHeaders#UNBOUND}
     */
    public WireHeaders headers(Envelope envelope, long toIncarnation) {
        Handshake sent = envelope.handshake().orElseGet(() -> handshake(toIncarnation));
        return new WireHeaders(
                envelope,
                name,
                WireHeaders.PROTOCOL_VERSION,
                run,
                sent.peerIncarnation(),
                address,
                sent.configurationIndex(),
                sent.logId(),
                clusterName,
                Optional.of(hasLeader),
                // A request may have waited while its configuration was replaced by another one of the same index.
                sent.configurationIndex() == bindingConfiguration && sent.peerIncarnation() == toIncarnation,
                logId == 0 ? OptionalLong.empty() : OptionalLong.of(recoveries),
                notice);
    }
}
