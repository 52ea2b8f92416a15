package io.raftlite.client.text;

/**
 * What to do next, in two renderings: with the methods of this client for programmers, and with the
 * commands of {@code raft-client} for people at a shell.
 */
public record Advice(String forProgram, String forShell) {
    public static final Advice NONE = new Advice("", "");
    public static final Advice STATUS = new Advice("RaftClient.status()", "raft-client status");
    public static final Advice MEMBERS = new Advice("ClusterAdmin.members()", "raft-client members");
    public static final Advice EXAMINE = new Advice("ClusterAdmin.examine()", "raft-client doctor");
    public static final Advice GROUPS = new Advice("ClusterAdmin.groups()", "raft-client groups");
    public static final Advice ENDPOINTS = new Advice("RaftClient.Builder.endpoints()", "--endpoints");
    public static final Advice SEE_STATUS = of("see which nodes are up: ", STATUS);
    public static final Advice GIVE_ENDPOINTS = of("give the addresses of nodes: ", ENDPOINTS);

    public static final Advice TOKEN =
            of("give a token that the nodes know: ", new Advice("RaftClient.Builder.tokenFile()", "--token-file FILE"));
    public static final Advice TRUST = of(
            "give the CA certificate of the nodes: ", new Advice("RaftClient.Builder.authorities()", "--tls-ca FILE"));
    public static final Advice BYTES =
            of("read its bytes: ", new Advice("RaftClient.getBytes()", "raft-client get KEY --binary"));

    /** Joins texts, which are the same for both, and advice. */
    public static Advice of(Object... parts) {
        StringBuilder program = new StringBuilder();
        StringBuilder shell = new StringBuilder();
        for (Object part : parts) {
            program.append(part instanceof Advice advice ? advice.forProgram : part);
            shell.append(part instanceof Advice advice ? advice.forShell : part);
        }
        return new Advice(program.toString(), shell.toString());
    }

    public boolean isEmpty() {
        return forShell.isEmpty();
    }
}
