package io.raftlite.client.recipes;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which member of a {@link WorkDivision} should own each part.
 *
 * <p>The larger shares go to the older members. So a join shrinks only the others' shares, and a leave only grows them. Each member keeps its
 * lowest parts up to its share, and the rest is dealt in order to those who have too few. The result stays the same while parts are released
 * and taken accordingly, so members agree although they see those steps at different times.
 */
final class Assignment {
    /** No member has this id. */
    static final long NOBODY = 0;

    private Assignment() {}

    /**
     * Returns the member for each part.
     *
     * @param members their ids, the oldest first
     * @param holders who has the lock of each part now, if anybody; that need not be a member
     */
    static long[] of(List<Long> members, long[] holders) {
        Map<Long, Integer> room = new LinkedHashMap<>();
        for (long member : members) {
            room.put(member, Math.ceilDiv(holders.length - room.size(), members.size()));
        }
        long[] owners = new long[holders.length];
        for (int part = 0; part < holders.length; part++) {
            if (room.getOrDefault(holders[part], 0) > 0) {
                owners[part] = holders[part];
                room.merge(holders[part], -1, Integer::sum);
            }
        }
        int part = 0;
        for (Map.Entry<Long, Integer> member : room.entrySet()) {
            for (int left = member.getValue(); left > 0; part++) {
                if (owners[part] == NOBODY) {
                    owners[part] = member.getKey();
                    left--;
                }
            }
        }
        return owners;
    }
}
