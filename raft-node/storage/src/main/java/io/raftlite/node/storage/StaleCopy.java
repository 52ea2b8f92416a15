package io.raftlite.node.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Keeps a node from starting on a copy that has replaced the files of its running log, if that copy lacks acknowledged records.
 *
 * <pre>
 *   original   1 2 3 4 5      4 and 5 were acknowledged after the copy was made, and before it took the original's place
 *   copy       1 2 3          looks intact, and a supervisor restarts the halted node on it at once
 * </pre>
 */
final class StaleCopy {
    private static final String REASON =
            "it is a copy that replaced the data of a running node, and lacks writes that the node has"
                    + " acknowledged; put the original back, or move this directory aside, start the node, and run:"
                    + " raft-client members repair ID";

    private StaleCopy() {}

    /** Returns whether the name of any segment belongs to another file. */
    static boolean hasReplaced(Disk disk, List<Segment> segments) throws IOException {
        for (Segment segment : segments) {
            try {
                disk.requireSameFile(segment.fileName());
            } catch (ReplacedFileException replaced) {
                return true;
            } catch (NoSuchFileException missing) {
                // A copy lacks the segments that were created after it.
            }
        }
        return false;
    }

    /**
     * Marks the directory if it lacks records. The directory of another log is left alone.
     *
     * @param endPosition up to where the file of a segment must have records
     */
    static void markIfIncomplete(Disk disk, List<Segment> segments, ToLongFunction<Segment> endPosition)
            throws IOException {
        if (DataDirectory.read(disk).incarnation() != segments.get(0).header().logId()) {
            return;
        }
        for (Segment segment : segments) {
            if (!hasRecords(disk, segment, endPosition.applyAsLong(segment))) {
                DataDirectory.mark(disk, DataDirectory.WRONG, REASON);
                return;
            }
        }
    }

    private static boolean hasRecords(Disk disk, Segment segment, long endPosition) {
        if (endPosition <= segment.header().startPosition()) {
            return true;
        }
        try (Disk.File copy = disk.openCopy(segment.fileName())) {
            new LogCheck(disk).verifyAll(new Segment(segment.header(), copy, segment.sizeBytes()), endPosition);
            return true;
        } catch (IOException missingOrDamaged) {
            return false;
        }
    }

    /** Refuses a directory that was marked as a stale copy. */
    static void requireUnmarked(Path directory) throws IOException {
        Path mark = directory.resolve(DataDirectory.WRONG);
        if (Files.exists(mark) && Files.readString(mark).startsWith(REASON)) {
            throw DamagedDataException.withRemedy(REASON);
        }
    }
}
