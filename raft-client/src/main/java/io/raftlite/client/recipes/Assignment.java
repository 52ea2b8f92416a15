package io.raftlite.client.recipes;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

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
     * @param isBlocked says whether a member cannot take a part. That part goes to another one, beyond its share
     */
    static long[] of(List<Long> members, long[] holders, BiPredicate<Long, Integer> isBlocked) {
        long[] owners = of(members, holders);
        for (int i = 0; i < owners.length; i++) {
            int part = i;
            if (isBlocked.test(owners[part], part)) {
                owners[part] = members.contains(holders[part])
                        ? holders[part]
                        : members.stream()
                                .filter(other -> !isBlocked.test(other, part))
                                .findFirst()
                                .orElse(NOBODY);
            }
        }
        return owners;
    }

    /**
     * Returns the holders as a member should count them, although its view of the locks lags behind its own requests. A part that the view shows
     * as free, or as held by this member, counts as the member's only while the member asks for it. The caller adds the parts that the member owns.
     *
     * <p>Without this correction, two members can keep swapping two parts, and serve neither. Each sees a request that the other has already
     * withdrawn, and so withdraws its own.
     */
    static long[] withOwnSteps(long[] seenHolders, long member, Set<Integer> asked) {
        long[] holders = seenHolders.clone();
        for (int part = 0; part < holders.length; part++) {
            if (holders[part] == member || holders[part] == NOBODY) {
                holders[part] = asked.contains(part) ? member : NOBODY;
            }
        }
        return holders;
    }

    static long[] of(List<Long> members, long[] holders) {
        Map<Long, Integer> room = new LinkedHashMap<>();
        for (int rank = 0; rank < members.size(); rank++) {
            room.put(members.get(rank), Math.ceilDiv(holders.length - rank, members.size()));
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
