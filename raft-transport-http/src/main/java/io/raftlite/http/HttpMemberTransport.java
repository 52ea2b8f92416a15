package io.raftlite.http;

import io.raftlite.EntryId;
import io.raftlite.Member;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.Ready;
import io.raftlite.Status;
import io.raftlite.bootstrap.DiskProbe;
import io.raftlite.common.Loopback;
import io.raftlite.driver.MemberTransport;
import io.raftlite.driver.PeerRefusal;
import io.raftlite.driver.ReplicaDriver;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.peer.Peer;
import io.undertow.Undertow;
import io.undertow.UndertowOptions;
import io.undertow.server.HttpHandler;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * An {@link HttpTransport} for a {@link ReplicaDriver}: {@code builder.transport(HttpMemberTransport.listening(addresses))}. It has
 * threads of its own. Thread-safe.
 */
public final class HttpMemberTransport implements MemberTransport {

    /** Serves the requests of peers. */
    @FunctionalInterface
    public interface Server {

        /** Routes all paths at the member's address to the handler, without a limit on bodies, and returns what ends that. */
        Runnable start(URI address, HttpHandler handler) throws IOException;
    }

    private static final int DOWNLOAD_TIMEOUTS = 10;

    /** The refusals that the driver explains, because the advice of this transport names the flags of a node. */
    private static final Map<String, PeerRefusal.Reason> REASONS = Map.ofEntries(
            Map.entry("foreign-cluster", PeerRefusal.Reason.OTHER_CLUSTER),
            Map.entry("misdirected", PeerRefusal.Reason.MISDIRECTED),
            Map.entry("duplicate-id", PeerRefusal.Reason.SAME_ID),
            Map.entry("other-log", PeerRefusal.Reason.OTHER_LOG),
            Map.entry(Refusal.WIPED, PeerRefusal.Reason.SELF_WIPED));

    private final Map<NodeId, URI> addresses;
    private final HttpTransport transport;
    private final SnapshotPuller puller;
    private final Function<Member, URI> addressOfMember = this::address;
    private final AtomicReference<Runnable> stopServer = new AtomicReference<>(() -> {});

    private HttpMemberTransport(RaftConfig config, Map<NodeId, URI> addresses, Security security) {
        this.addresses = addresses;
        Identity identity = new Identity(config.cluster(), config.self(), config.name(), config.incarnation());
        this.transport = new HttpTransport(identity, addresses, config.electionTimeout(), Wire.STREAM, security);
        this.puller = transport.snapshotPuller(config.electionTimeout().multipliedBy(DOWNLOAD_TIMEOUTS));
    }

    /**
     * Returns a transport without TLS, which listens at the host and port of the member's own address.
     *
     * @param addresses {@code http://HOST:PORT} by id, for the member itself and the founders. A member that is added later has its
     *     address in the configuration
     * @throws IllegalArgumentException if an address is beyond loopback; use {@link #on} with TLS, or {@link #insecure(Map)}
     */
    public static MemberTransport.Opener listening(Map<String, URI> addresses) {
        return on(HttpMemberTransport::listen, addresses, Security.NONE);
    }

    /** Like {@link #listening}, on a server of the program. Beyond loopback, {@code security} must require TLS. */
    public static MemberTransport.Opener on(Server server, Map<String, URI> addresses, Security security) {
        if (security.encryption() != Security.Encryption.REQUIRED
                && !addresses.values().stream()
                        .allMatch(address ->
                                Loopback.includes(Peering.at(address).address().getHost()))) {
            throw new IllegalArgumentException(
                    "the members are not confined to loopback, and without TLS anybody who reaches one could read"
                            + " and change everything. Use HttpMemberTransport.on with a Security that requires TLS. On a network that only trusted"
                            + " programs reach, and while a running cluster changes to TLS, use HttpMemberTransport.insecure with the same arguments");
        }
        return insecure(server, addresses, security);
    }

    /** Like {@link #listening}, also beyond loopback: anybody who reaches a member can then read and change everything. */
    public static MemberTransport.Opener insecure(Map<String, URI> addresses) {
        return insecure(HttpMemberTransport::listen, addresses, Security.NONE);
    }

    /** Like {@link #on}, also beyond loopback without TLS. */
    public static MemberTransport.Opener insecure(Server server, Map<String, URI> addresses, Security security) {
        Map<NodeId, URI> byId = new TreeMap<>();
        addresses.forEach(
                (id, address) -> byId.put(NodeId.of(id), Peering.at(address).address()));
        return member -> {
            URI own = byId.get(member.config().self());
            if (own == null) {
                throw new IllegalArgumentException(
                        "the addresses lack that of " + member.config().self() + " itself");
            }
            HttpMemberTransport opened = new HttpMemberTransport(member.config(), byId, security);
            try {
                opened.stopServer.set(server.start(own, opened.connect(member, own)));
            } catch (Exception failure) {
                opened.close();
                throw failure;
            }
            return opened;
        };
    }

    private static Runnable listen(URI address, HttpHandler handler) throws IOException {
        if (!"http".equals(address.getScheme())) {
            throw new IllegalArgumentException(address + " needs a server with TLS; use HttpMemberTransport.on");
        }
        Undertow server = Undertow.builder()
                .addHttpListener(address.getPort(), address.getHost(), handler)
                .setServerOption(UndertowOptions.MAX_ENTITY_SIZE, -1L)
                .setIoThreads(2)
                .setWorkerThreads(2)
                .build();
        try {
            server.start();
        } catch (Exception failure) {
            throw new IOException("cannot listen at " + address + ": " + failure.getMessage(), failure);
        }
        return server::stop;
    }

    private HttpHandler connect(ReplicaDriver member, URI own) {
        transport.addresses(own, Map.of());
        var _ = transport
                .copied()
                .thenAccept(reason -> member.report(replica -> {
                    throw new IllegalStateException(reason);
                }));
        transport.reportTo(member.evidence());
        transport.onRefusal(REASONS.keySet(), (peer, refusal) -> member.refused(peer, reason(peer, refusal)));
        SnapshotSource source =
                (index, term) -> Optional.of(new StreamedSnapshot(member.openSnapshot(new EntryId(index, term))));
        HttpHandler snapshots = transport.snapshotHandler(source, Long.MAX_VALUE);
        HttpHandler messages = transport.handler(new Inbox() {
            @Override
            public void receive(Message message) {
                member.receive(message);
            }

            @Override
            public void disconnected(NodeId peer) {
                member.disconnected(peer);
            }

            @Override
            public void timedOut(NodeId peer) {
                member.report(replica -> replica.timedOut(peer));
            }

            @Override
            public void unreachable(NodeId peer) {
                member.report(replica -> replica.unreachable(peer));
            }
        });
        return exchange -> (exchange.getRelativePath().startsWith(SnapshotHandler.PATH_PREFIX) ? snapshots : messages)
                .handleRequest(exchange);
    }

    /** The code for a wiped disk is the same at both ends. The wiped member has recorded no disk of its peer. */
    private PeerRefusal.Reason reason(NodeId peer, Refusal refusal) {
        return refusal.code().equals(Refusal.WIPED) && hasRecorded(peer)
                ? PeerRefusal.Reason.PEER_WIPED
                : Objects.requireNonNull(REASONS.get(refusal.code()));
    }

    private boolean hasRecorded(NodeId id) {
        Peer peer = transport.members().get(id);
        return peer != null && peer.incarnation() != 0;
    }

    /** A founder has its id for an address. A wrong address must not halt every member, so it leads to one that cannot resolve. */
    private URI address(Member member) {
        try {
            return Peering.at(URI.create(member.address())).address();
        } catch (IllegalArgumentException noUrl) {
            return addresses.getOrDefault(member.id(), URI.create("http://the-member-has-no-url.invalid:80"));
        }
    }

    @Override
    public void follow(Status status) {
        transport.follow(status, addressOfMember);
    }

    @Override
    public Optional<DiskProbe> diskProbe() {
        return Optional.of(transport.diskProbe());
    }

    @Override
    public void send(Message message) {
        transport.send(message);
    }

    @Override
    public void download(Ready.Fetch fetch, OutputStream to) throws IOException {
        URI address = transport
                .address(fetch.from())
                .or(() -> Optional.ofNullable(addresses.get(fetch.from())))
                .orElseThrow(() -> new IOException("its address is not known"));
        StreamedSnapshot.download(
                puller,
                new SnapshotPuller.Target(
                        fetch.from(), address, fetch.session(), fetch.snapshot().last()),
                to);
    }

    @Override
    public void close() {
        puller.close();
        transport.close();
        stopServer.getAndSet(() -> {}).run();
    }
}
