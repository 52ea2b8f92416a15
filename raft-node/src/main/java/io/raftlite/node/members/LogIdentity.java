package io.raftlite.node.members;

import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.protocol.MemberInfo;
import io.raftlite.protocol.StatusResponse;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;

/**
 * What tells the logs of two clusters apart. The cluster id does not, because the same settings give the same id.
 *
 * <p>The log id alone is not enough either: after a recovery, the members of one log may derive different ones. They still have a disk in
 * common.
 *
 * @param logId 0 if the node has no log yet
 * @param disks the incarnations to which the members are bound
 */
record LogIdentity(long logId, List<Long> disks) {
    static LogIdentity of(Configuration own) {
        return of(own.logId(), own.members().stream().mapToLong(Member::incarnation));
    }

    static LogIdentity of(StatusResponse peer) {
        return of(peer.logId(), peer.members());
    }

    static LogIdentity of(long logId, List<MemberInfo> members) {
        return of(logId, members.stream().flatMapToLong(member -> member.incarnation().stream()));
    }

    private static LogIdentity of(long logId, LongStream incarnations) {
        return new LogIdentity(
                logId,
                incarnations
                        .filter(disk -> disk != 0 && disk != Member.NO_DISK)
                        .boxed()
                        .toList());
    }

    boolean isKnown() {
        return logId != 0;
    }

    /** Returns whether the two are known to be one log. */
    boolean isSame(LogIdentity other) {
        return (isKnown() && logId == other.logId) || !Collections.disjoint(disks, other.disks);
    }

    /** Returns whether the two are known to be different logs. A node without a log is neither the same nor another. */
    boolean isOther(LogIdentity other) {
        return isKnown() && other.isKnown() && !isSame(other);
    }
}
