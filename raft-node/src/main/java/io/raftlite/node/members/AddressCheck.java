package io.raftlite.node.members;

import com.google.gson.JsonObject;
import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.http.Security;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.ClusterResponse;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.RecordJson;
import java.io.IOException;
import java.net.ConnectException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import okhttp3.HttpUrl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's requests to the HTTP API of a member from reaching another cluster. Thread-safe.
 *
 * <p>The address of a member comes from the log, and its host name may mean another machine here, as in another namespace of Kubernetes.
 * The handshake of the peer protocol notices that, but the HTTP API has none. So a request first asks the node at the address for its log, and
 * fails as if nothing listened there if that is another one. The target needs no new feature for this, so it may run any release.
 */
public final class AddressCheck {
    private static final Logger logger = LoggerFactory.getLogger(AddressCheck.class);

    /** How long a verdict counts. */
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long UNUSED_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** How many groups a port is asked for, if it does not run the first ones. */
    private static final int MAX_GROUPS = 3;

    private record Verdict(boolean isOtherLog, long nanos) {}

    private final String name;
    private final PeerApiClient unchecked;
    private final LongSupplier clock;
    private final List<Supplier<Configuration>> groups = new CopyOnWriteArrayList<>();
    /** The latest verdicts, by host and port. */
    private final Map<String, Verdict> verdicts = new ConcurrentHashMap<>();

    /** @param name the name of this node in the log */
    public AddressCheck(String name, PeerApiClient unchecked) {
        this(name, unchecked, System::nanoTime);
    }

    AddressCheck(String name, PeerApiClient unchecked, LongSupplier clock) {
        this.name = name;
        this.clock = clock;
        this.unchecked = unchecked;
    }

    /** Checks the addresses of a group's members, until the returned task is run. The first group that runs at a member's port judges that port. */
    public Runnable add(Supplier<Configuration> group) {
        groups.add(group);
        return () -> groups.remove(group);
    }

    /** Returns settings whose clients check the address of each request before they send it. */
    public Security guard(Security calls) {
        return new Security(
                calls.encryption(),
                client -> calls.secure().apply(client).addInterceptor(chain -> {
                    require(port(chain.request().url()));
                    return chain.proceed(chain.request());
                }),
                calls.members());
    }

    private void require(String port) throws IOException {
        Verdict last = verdicts.get(port);
        long now = clock.getAsLong();
        boolean isOtherLog;
        if (last == null) {
            isOtherLog = ask(port);
        } else if (now - last.nanos < FRESH_NANOS || !verdicts.replace(port, last, new Verdict(last.isOtherLog, now))) {
            // One request renews the verdict, and the others do not wait for that.
            isOtherLog = last.isOtherLog;
        } else {
            isOtherLog = askAgain(port, last);
        }
        if (isOtherLog) {
            throw new ConnectException(port + " leads to a node with another log");
        }
    }

    /** A busy member may be slow with its status, and must still get its requests. */
    private boolean askAgain(String port, Verdict last) {
        try {
            return ask(port);
        } catch (IOException failure) {
            logger.debug("{} [MEMBER] {} does not send its status", name, port, failure);
            return last.isOtherLog;
        }
    }

    /** Returns whether the node at a member's port has another log; false for the port of no member. */
    private boolean ask(String port) throws IOException {
        int asked = 0;
        for (Supplier<Configuration> group : groups) {
            Configuration own = group.get();
            Optional<Member> member = own.logId() == 0 ? Optional.empty() : memberAt(port, own);
            if (member.isEmpty()) {
                continue;
            }
            Optional<LogIdentity> there = logAt(member.get(), LogIdentity.of(own));
            if (there.isPresent()) {
                return judge(port, member.get(), LogIdentity.of(own), there.get());
            }
            if (++asked == MAX_GROUPS) {
                break;
            }
        }
        verdicts.remove(port);
        return false;
    }

    private static Optional<Member> memberAt(String port, Configuration group) {
        return group.members().stream()
                .filter(member -> {
                    HttpUrl address = HttpUrl.parse(member.address());
                    return address != null && port(address).equals(port);
                })
                .findFirst();
    }

    private boolean judge(String port, Member member, LogIdentity own, LogIdentity there) {
        if (!own.isSame(there) && !own.isOther(there)) {
            // An empty node must be reached for its repair. It may get any log, so the next request asks again.
            verdicts.remove(port);
            return false;
        }
        long now = clock.getAsLong();
        boolean isOtherLog = own.isOther(there);
        Verdict before = verdicts.put(port, new Verdict(isOtherLog, now));
        verdicts.values().removeIf(verdict -> now - verdict.nanos > UNUSED_NANOS);
        if (isOtherLog && (before == null || !before.isOtherLog)) {
            logger.warn(
                    "{} [MEMBER] sends no requests to member {}, because {} leads to a node with another log; if that"
                            + " name means another cluster here, as in another namespace, stop this node, and run it"
                            + " where the names lead to its own cluster; otherwise run: raft-client doctor",
                    name,
                    member.id(),
                    port);
        }
        return isOtherLog;
    }

    /**
     * Returns nothing if the node does not run the member's group. Usually its list of members shows a disk in common, and that is all. Only its
     * status has the log id, but a node with a slow disk may take seconds for that.
     */
    private Optional<LogIdentity> logAt(Member member, LogIdentity own) throws IOException {
        try {
            JsonObject cluster =
                    unchecked.get(member.address() + ApiRoute.CLUSTER.path(), PeerApiClient.STATUS_TIMEOUT);
            LogIdentity listed = LogIdentity.of(
                    0, RecordJson.read(ClusterResponse.class, cluster).members());
            return Optional.of(
                    own.isSame(listed)
                            ? listed
                            : LogIdentity.of(unchecked.status(member.address()).status()));
        } catch (PeerApiClient.RefusedException refused) {
            if (refused.code().equals(ErrorCodes.NO_GROUP)) {
                return Optional.empty();
            }
            if (refused.status() >= 500 || refused.status() == 429) {
                throw refused;
            }
            // The node has no groups, or does not take this one for a member.
            return Optional.of(new LogIdentity(0, List.of()));
        }
    }

    private static String port(HttpUrl url) {
        return url.host() + ":" + url.port();
    }
}
