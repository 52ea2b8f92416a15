package io.raftlite.protocol;

import java.util.List;

/**
 * Whether a node gives its leaderships away, or takes more.
 *
 * @param leads the number of groups that it leads
 * @param pinned the groups that it leads, and that other nodes must not take from it
 */
public record DrainResponse(boolean drained, long leads, boolean takesLeadership, List<String> pinned) {}
