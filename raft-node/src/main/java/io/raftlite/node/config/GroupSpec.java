package io.raftlite.node.config;

/**
 * Says which group a member belongs to, and who decides about that group.
 *
 * @param name empty for the one group of a plain node
 */
public record GroupSpec(String name, Type type) {
    public static final GroupSpec PLAIN = new GroupSpec("", Type.PLAIN);

    public enum Type {
        /** The only group of its node, at the path {@code /}. */
        PLAIN,
        /** Its program starts it, with the members in the node's settings. */
        FIXED,
        /** Lists the run-time groups. Its members are the nodes of the cluster. */
        CATALOG,
        /** The catalog has created it, and decides about its members. */
        RUN_TIME
    }

    public boolean isPlain() {
        return type == Type.PLAIN;
    }

    public boolean isCatalog() {
        return type == Type.CATALOG;
    }

    public boolean isRunTime() {
        return type == Type.RUN_TIME;
    }
}
