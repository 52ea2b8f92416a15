package io.raftlite.http.admission;

import io.raftlite.NodeId;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.codec.WireHeaders;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import okhttp3.ConnectionSpec;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;

/**
 * Checks the certificates of members. A member needs a server certificate for the host in its address. A certificate for a
 * member's id or name is valid for that member only, at any host.
 *
 * <p>A node that this one does not know as a member yet may already lead the cluster. It chooses its id itself, so only a
 * certificate for its host is accepted.
 *
 * <p>On a port with several groups, a certificate for the id of any known node is that node's, also in a group without it.
 */
public final class MemberCertificates {
    private static final String SERVER = "1.3.6.1.5.5.7.3.1";
    private static final String ANY_PURPOSE = "2.5.29.37.0";
    private static final int DNS_NAME = 2;
    private static final int URI_NAME = 6;
    private static final int IP_ADDRESS = 7;

    /**
     * OkHttp's hostname verifier. It comes from a client without TLS, because others load all of Java's trusted
     * certificates, which is slow.
     */
    private static final HostnameVerifier HOSTS = new OkHttpClient.Builder()
            .connectionSpecs(List.of(ConnectionSpec.CLEARTEXT))
            .build()
            .hostnameVerifier();

    private final LocalHandshake self;
    private final TlsPolicy tls;
    private final Supplier<Map<NodeId, ? extends KnownPeer>> peers;
    private final Predicate<String> isNode;

    /** @param isNode returns whether a name is the id of a node that this port knows, in whichever group */
    MemberCertificates(
            LocalHandshake self,
            TlsPolicy tls,
            Supplier<Map<NodeId, ? extends KnownPeer>> peers,
            Predicate<String> isNode) {
        this.self = self;
        this.tls = tls;
        this.peers = peers;
        this.isNode = isNode;
    }

    /** A check of the certificate in a session. */
    private interface Check {
        Optional<String> refusal(X509Certificate certificate, SSLSession session)
                throws CertificateParsingException, InvalidNameException;
    }

    /** Returns why the sender of a request cannot be a member at all; empty if it may be one. */
    public static Optional<Refusal> refusal(TlsPolicy tls, @Nullable SSLSession sender) {
        return refusal(tls, sender, (certificate, session) -> {
            if (!isForServers(certificate)) {
                return Optional.of(subject(certificate) + " is only for clients");
            }
            return tls.isForMembers(names(certificate))
                    ? Optional.empty()
                    : Optional.of(subject(certificate) + " has no name in --tls-members");
        });
    }

    /** Returns whether the certificate of a sender names neither a known member nor the host of one. */
    boolean isOfNonMember(@Nullable SSLSession sender) {
        return refusal(tls, sender, (certificate, session) -> {
                    boolean isOfMember = other(names(certificate), NodeId.NONE).isPresent()
                            || peers.get().values().stream()
                                    .flatMap(peer -> peer.assignedAddresses().stream())
                                    .anyMatch(url -> HOSTS.verify(host(url), session));
                    return isOfMember ? Optional.empty() : Optional.of("a non-member");
                })
                .isPresent();
    }

    /** Returns why the sender of a request is refused as the member that it claims to be; empty if it is accepted. */
    public Optional<Refusal> refusal(@Nullable SSLSession sender, WireHeaders headers) {
        return refusal(tls, sender, (certificate, session) -> refusal(certificate, session, headers));
    }

    private static Optional<Refusal> refusal(TlsPolicy tls, @Nullable SSLSession sender, Check check) {
        if (sender == null) {
            return tls.isRequired() ? Optional.of(Refusal.notEncrypted()) : Optional.empty();
        }
        if (!tls.isOffered()) {
            return Optional.empty();
        }
        try {
            X509Certificate certificate = (X509Certificate) sender.getPeerCertificates()[0];
            return check.refusal(certificate, sender).map(Refusal::notThatMember);
        } catch (SSLPeerUnverifiedException none) {
            return Optional.of(Refusal.notThatMember("the sender has sent no certificate"));
        } catch (CertificateParsingException | InvalidNameException unreadable) {
            return Optional.of(
                    Refusal.notThatMember("the sender's certificate cannot be read: " + unreadable.getMessage()));
        }
    }

    private Optional<String> refusal(X509Certificate certificate, SSLSession session, WireHeaders headers)
            throws CertificateParsingException, InvalidNameException {
        String subject = subject(certificate);
        NodeId from = headers.envelope().from();
        Set<String> names = names(certificate);
        KnownPeer member = peers.get().get(from);
        if (member != null && (names.contains(from.value()) || names.contains(member.name()))) {
            return Optional.empty();
        }
        Optional<NodeId> other = other(names, from);
        if (other.isPresent()) {
            return Optional.of(subject + " is that of member " + other.get() + ", not of " + from);
        }
        List<URI> addresses = member == null
                ? headers.address().filter(PeerAddresses::isSupported).stream().toList()
                : member.assignedAddresses();
        // An id may be a host name, which the certificates of all nodes on that host have.
        Optional<String> node = names.stream()
                .filter(isNode)
                .filter(name -> addresses.stream().noneMatch(url -> host(url).equalsIgnoreCase(name)))
                .sorted()
                .findFirst();
        if (node.isPresent() && !names.contains(from.value())) {
            return Optional.of(subject + " is that of node " + node.get() + ", not of " + from);
        }
        boolean isThere = addresses.stream().anyMatch(url -> HOSTS.verify(host(url), session));
        return isThere
                ? Optional.empty()
                : Optional.of(subject + " names neither member " + from + " nor the host of its address "
                        + addresses.stream().map(URI::toString).collect(Collectors.joining(" or ")));
    }

    private static String subject(X509Certificate certificate) {
        return "the sender's certificate (" + certificate.getSubjectX500Principal() + ")";
    }

    /**
     * Returns whether a certificate is valid for a node at an address, by the rules of the clients with which nodes call
     * each other.
     */
    public static boolean isFor(URI address, X509Certificate certificate) {
        // OkHttp offers this check only for a session, and reads nothing else from it.
        SSLSession session = (SSLSession) Proxy.newProxyInstance(
                MemberCertificates.class.getClassLoader(),
                new Class<?>[] {SSLSession.class},
                (proxy, method, arguments) -> new Certificate[] {certificate});
        return HOSTS.verify(host(address), session);
    }

    /** Returns whether a server can use a certificate: others connect only to one that names its host. */
    public static boolean isForServers(X509Certificate certificate) throws CertificateParsingException {
        List<String> purposes = certificate.getExtendedKeyUsage();
        boolean isAllowed = purposes == null || purposes.contains(SERVER) || purposes.contains(ANY_PURPOSE);
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        return isAllowed
                && names != null
                && names.stream()
                        .anyMatch(name ->
                                name.get(0).equals(DNS_NAME) || name.get(0).equals(IP_ADDRESS));
    }

    /** Returns a member other than {@code from} with one of these names. */
    private Optional<NodeId> other(Set<String> names, NodeId from) {
        if (names.contains(self.id().value()) || names.contains(self.name())) {
            return Optional.of(self.id());
        }
        return peers.get().values().stream()
                .filter(peer -> !peer.id().equals(from))
                .filter(peer -> names.contains(peer.id().value()) || names.contains(peer.name()))
                .map(KnownPeer::id)
                .findFirst();
    }

    /** Returns the host in the form of certificates: an IPv6 address without brackets. */
    private static String host(URI url) {
        return url.getHost().replaceAll("[\\[\\]]", "");
    }

    public static Set<String> names(X509Certificate certificate)
            throws CertificateParsingException, InvalidNameException {
        Set<String> names = new HashSet<>();
        for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
            if (part.getType().equalsIgnoreCase("CN")) {
                names.add(part.getValue().toString());
            }
        }
        Collection<List<?>> others = certificate.getSubjectAlternativeNames();
        for (List<?> other : others == null ? List.<List<?>>of() : others) {
            if (other.get(0).equals(DNS_NAME) || other.get(0).equals(URI_NAME)) {
                names.add(String.valueOf(other.get(1)));
            }
        }
        return names;
    }
}
