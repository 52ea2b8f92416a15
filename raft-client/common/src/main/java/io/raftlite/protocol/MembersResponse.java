package io.raftlite.protocol;

import java.util.List;
import java.util.Optional;

/**
 * The configuration that a node has, in response to a read or a change of the members.
 *
 * @param index the index of the configuration in the log
 * @param joint whether a change is in progress
 */
public record MembersResponse(
        long index, boolean joint, long voters, Optional<LeaderInfo> leader, List<MemberInfo> members) {}
