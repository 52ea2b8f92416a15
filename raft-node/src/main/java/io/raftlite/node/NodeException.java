package io.raftlite.node;

import java.util.Map;
import java.util.regex.Pattern;

/** A node could not be started. The message says what to do, and names settings as {@link NodeConfig} does. */
public final class NodeException extends Exception {
    private static final long serialVersionUID = 1L;
    private static final Pattern FLAG = Pattern.compile("--[a-z-]+");
    private static final Map<String, String> SETTINGS = Map.of(
            "--advertise", "address",
            "--bind", "listen(...)",
            "--cluster", "cluster",
            "--data", "data(...)",
            "--id", "id",
            "--join", "joining(...)",
            "--peers", "members",
            "--port", "port",
            "--restore", "restore(...)",
            "--tokens", "tokens(...)");

    private final String withFlags;

    /** @param message names settings by the flags of {@code raft-node} */
    public NodeException(String message) {
        super(withSettings(message));
        this.withFlags = message;
    }

    public NodeException(String message, Throwable cause) {
        super(withSettings(message), cause);
        this.withFlags = message;
    }

    private static String withSettings(String message) {
        return FLAG.matcher(message).replaceAll(flag -> SETTINGS.getOrDefault(flag.group(), flag.group()));
    }

    /** Returns the message for users of {@code raft-node}: it names settings by their flags. */
    public String withFlags() {
        return withFlags;
    }
}
