package io.raftlite.version;

import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.version.RunRecord.Mark;
import io.raftlite.version.RunRecord.Results;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A running checksum of the results of commands. A replay that begins with the sum at its snapshot must arrive at the same sum as the first run.
 * The sums of two members are unrelated. Used on the applier's thread.
 *
 * @hidden
 */
public final class ResultChecksum {
    /** A snapshot may fail, or be unfinished at the shutdown, so the next start may begin with an earlier one. */
    private static final int MAX_MARKS = 8;

    /** Odd, so that no later result can erase a difference. */
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final CRC32C crc = new CRC32C();
    private List<Mark> marks;
    private long lastIndex;
    private long lastTerm;
    private long sum;

    public ResultChecksum(Mark start) {
        this.marks = List.of(start);
        this.sum = start.sum();
    }

    public void add(Entry entry, ByteBuffer result) {
        crc.reset();
        crc.update(result.duplicate());
        lastIndex = entry.index();
        lastTerm = entry.term();
        sum = (sum + crc.getValue() + (lastIndex << Integer.SIZE)) * MULTIPLIER;
    }

    /** Records that the snapshot of an index has the present state. */
    public void mark(long index) {
        List<Mark> next = new ArrayList<>(marks);
        next.removeIf(mark -> mark.index() == index);
        next.add(new Mark(index, sum));
        marks = List.copyOf(next.subList(Math.max(0, next.size() - MAX_MARKS), next.size()));
    }

    /** Records that a snapshot has replaced the state, so that no replay leads here from an earlier one. */
    public void restart(long index) {
        marks = List.of(new Mark(index, sum));
    }

    public Results results() {
        return new Results(new EntryId(lastIndex, lastTerm), sum, marks);
    }
}
