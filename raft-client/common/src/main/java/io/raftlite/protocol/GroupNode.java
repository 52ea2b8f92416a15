package io.raftlite.protocol;

import java.util.List;
import java.util.Optional;

/**
 * A node, in a response about groups.
 *
 * @param url the address of its port; empty in a move and in a leftover
 * @param voter whether it votes; only for the members of a group in the catalog
 * @param standby whether it is a standby; only for the nodes of the catalog
 * @param zone its zone, if it has one; only for the nodes of the catalog
 * @param fixedGroups the groups that its program starts; only for the nodes of the catalog, once they have registered there
 */
public record GroupNode(
        String id,
        String name,
        @Omitted String url,
        @Omitted Optional<Boolean> voter,
        @Omitted boolean standby,
        @Omitted String zone,
        @Omitted Optional<List<String>> fixedGroups) {
    public GroupNode(String id, String name, String url) {
        this(id, name, url, Optional.empty(), false, "", Optional.empty());
    }
}
