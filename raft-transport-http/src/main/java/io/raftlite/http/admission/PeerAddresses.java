package io.raftlite.http.admission;

import java.net.URI;
import java.util.regex.Pattern;
import okhttp3.HttpUrl;

/** Decides which addresses a member may have. */
public final class PeerAddresses {
    private static final Pattern PATH = Pattern.compile("/?|/groups/[a-z0-9_-]+");

    private static final Pattern USUAL_HOST = Pattern.compile("[a-z0-9][a-z0-9.-]{0,62}");

    private PeerAddresses() {}

    /** Returns whether this version supports such an address. */
    public static boolean isSupported(URI address) {
        return ("http".equals(address.getScheme()) || "https".equals(address.getScheme()))
                && address.getHost() != null
                && address.getUserInfo() == null
                && PATH.matcher(address.getRawPath()).matches()
                && address.getQuery() == null
                && address.getFragment() == null
                && isKnownToOkHttp(address);
    }

    /**
     * Returns whether OkHttp can call an address. Usual hosts skip its slow parser, because each group checks the same hosts
     * at each change of its members.
     */
    private static boolean isKnownToOkHttp(URI address) {
        boolean isUsual =
                USUAL_HOST.matcher(address.getHost()).matches() && address.getPort() > 0 && address.getPort() <= 65_535;
        return isUsual || HttpUrl.parse(address.toString()) != null;
    }
}
