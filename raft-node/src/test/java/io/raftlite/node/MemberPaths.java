package io.raftlite.node;

import io.raftlite.Envelope;
import io.raftlite.NodeId;
import io.raftlite.http.codec.WireHeaders;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The paths between nodes, for tests in other packages. */
public final class MemberPaths {
    private MemberPaths() {}

    public static Set<String> of(RaftNode node) {
        return node.group().nodeHandler().memberPaths();
    }

    /** Returns the headers with which another node speaks to this one. */
    public static Map<String, String> headers(RaftNode node, String from) {
        Map<String, String> headers = new TreeMap<>();
        NodeId self = node.status().self();
        WireHeaders.of(new Envelope(node.served().report().cluster(), NodeId.of(from), self, 0, 0, 1), from)
                .write(headers::put);
        return headers;
    }
}
