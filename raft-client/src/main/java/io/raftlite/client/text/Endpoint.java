package io.raftlite.client.text;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.raftlite.protocol.GroupPath;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.StringTokenizer;
import java.util.regex.Pattern;
import okhttp3.HttpUrl;

/**
 * The address of a node as a user enters it. It may be that of a proxy, with a password and a path.
 *
 * @param url scheme, host, port and path; without the password, so that no message shows it
 * @param authorization the authorization header for the proxy; empty for none
 */
public record Endpoint(URI url, String authorization) {
    /** The default endpoints of {@code raft-client}. A cluster may have only some of these nodes. */
    public static final String DEFAULTS = "http://localhost:5000,http://localhost:5001,http://localhost:5002";

    private static final String GROUPS = GroupPath.PREFIX;
    private static final Pattern GROUP = Pattern.compile("[a-z0-9_-]+");

    /** Parses an address; empty if it is invalid, or has a part that cannot be used. */
    public static Optional<Endpoint> parse(String text) {
        HttpUrl read = HttpUrl.parse(text);
        if (read == null || read.query() != null || read.fragment() != null) {
            return Optional.empty();
        }
        try {
            // Unlike HttpUrl, URI keeps the spelling of the address, and is stricter.
            URI uri = URI.create(text);
            String authority = uri.getRawAuthority();
            if (authority == null) {
                return Optional.empty();
            }
            String hostAndPort = authority.substring(authority.lastIndexOf('@') + 1);
            String path = uri.getRawPath().replaceFirst("/+$", "");
            String authorization = authority.equals(hostAndPort)
                    ? ""
                    : "Basic "
                            + Base64.getEncoder()
                                    .encodeToString(
                                            (read.username() + ":" + read.password()).getBytes(StandardCharsets.UTF_8));
            return Optional.of(new Endpoint(URI.create(read.scheme() + "://" + hostAndPort + path), authorization));
        } catch (IllegalArgumentException noAddress) {
            return Optional.empty();
        }
    }

    /**
     * Parses addresses that are separated by commas or spaces.
     *
     * @param scheme what an address without a scheme begins with, such as {@code http://}
     * @throws IllegalArgumentException naming the one that is no address, but no password
     */
    public static List<URI> list(String text, String scheme) {
        List<URI> addresses = new ArrayList<>();
        StringTokenizer tokens = new StringTokenizer(text, ", \t\r\n\u00a0");
        while (tokens.hasMoreTokens()) {
            String token = tokens.nextToken();
            String address = token.contains("://") ? token : scheme + token;
            if (parse(address).isEmpty()) {
                // A separator in a password leaves a part of it in any token.
                throw new IllegalArgumentException(
                        text.contains("@")
                                ? "endpoint " + (addresses.size() + 1)
                                        + " is not an address; in a password, write signs like ',' as %2C"
                                : "the endpoint '" + token + "' is not an address");
            }
            addresses.add(URI.create(address.replaceFirst("/+$", "")));
        }
        return addresses;
    }

    /** Returns the URL of a group at a node, replacing any group that the node's address names. */
    public static URI group(URI node, String name) {
        return URI.create(withoutGroup(node).toString().replaceFirst("/+$", "") + GROUPS + requireGroup(name));
    }

    /** Returns the name, or throws an {@link IllegalArgumentException} if no group can have it. */
    public static String requireGroup(String name) {
        if (!GROUP.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "the name of a group has lower-case letters, digits, '-' and '_', unlike '" + name + "'");
        }
        return name;
    }

    /** Returns the group that an address names; empty if it names none. */
    public static String groupName(URI address) {
        String path = groupPath(address);
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns the end of an address that names a group, {@code /groups/NAME}; empty if it names none. */
    public static String groupPath(URI address) {
        String path = address.getRawPath();
        String end = path.substring(Math.max(0, path.lastIndexOf(GROUPS)));
        return isMemberPath(end) ? end : "";
    }

    /** Parses the address of a member, which has scheme, host and port, and the path of its group if it is one of several. */
    public static Optional<URI> member(String text) {
        return parse(text)
                .filter(endpoint -> endpoint.authorization.isEmpty() && isMemberPath(endpoint.url.getRawPath()))
                .map(Endpoint::url);
    }

    /** Parses the addresses of members in an array of a response. */
    public static List<URI> members(JsonObject parent, String name) {
        return Json.elements(parent, name)
                .filter(JsonElement::isJsonPrimitive)
                .flatMap(address -> member(address.getAsString()).stream())
                .toList();
    }

    /** Returns an address without the path of its group. */
    public static URI withoutGroup(URI address) {
        String text = address.toString();
        return URI.create(text.substring(0, text.length() - groupPath(address).length()));
    }

    private static boolean isMemberPath(String path) {
        return path.isEmpty()
                || (path.startsWith(GROUPS)
                        && GROUP.matcher(path.substring(GROUPS.length())).matches());
    }
}
