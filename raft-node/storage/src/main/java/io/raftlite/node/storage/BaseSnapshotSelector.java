package io.raftlite.node.storage;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.SnapshotMeta;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Chooses the snapshot at the base of a log.
 *
 * <pre>
 *   log of 41..90, snapshots of 30, 60 and 120:
 *     120  is beyond the log: received, but not installed before the crash; ignored
 *      60  is within the log: chosen, unless it is damaged
 *      30  would leave a gap before 41: refused
 * </pre>
 *
 * <p>The latest snapshot that fits is used. A damaged one is skipped with a warning, as long as an older one connects to
 * the log, or the log begins at index 1. One of a newer format is not damaged, and is never skipped.
 */
final class BaseSnapshotSelector {
    private final Disk disk;
    private final EntryIndex index;
    private final Optional<SnapshotMeta> installed;
    private final SnapshotMeta birth;

    BaseSnapshotSelector(Disk disk, EntryIndex index, Optional<SnapshotMeta> installed, Configuration initial) {
        this.disk = disk;
        this.index = index;
        this.installed = installed;
        this.birth = SnapshotMeta.birth(initial);
    }

    /** @param warnings gets a sentence for the operator about each snapshot that is skipped */
    SnapshotMeta choose(Consumer<String> warnings) throws IOException {
        List<EntryId> candidates = new ArrayList<>(SnapshotFiles.lastEntryIds(disk));
        Collections.reverse(candidates);
        String damage = "";
        for (EntryId last : candidates) {
            try {
                if (fits(last)) {
                    return verify(last);
                }
                SnapshotFiles.open(disk, last).close();
            } catch (NewerFormatException newer) {
                throw newer;
            } catch (StorageException damaged) {
                warnings.accept("skips a damaged snapshot: " + damaged.getMessage());
                damage = fits(last) ? "; " + damaged.getMessage() : damage;
            }
        }
        if (index.baseIndex() == 0) {
            return birth;
        }
        throw new DamagedDataException("the log begins at index " + (index.baseIndex() + 1)
                + ", but no intact snapshot reaches that index" + damage
                + "; nothing was changed");
    }

    private SnapshotMeta verify(EntryId last) throws IOException {
        String name = SnapshotFormat.fileName(last);
        SnapshotMeta found = SnapshotFiles.verify(disk, name);
        if (!found.last().equals(last)) {
            throw new StorageException(name + " holds the snapshot of " + found.last() + ": it was copied or renamed");
        }
        return found;
    }

    private boolean fits(EntryId last) {
        if (last.index() < index.baseIndex() || last.index() > index.lastIndex()) {
            return false;
        }
        if (last.index() > index.baseIndex()) {
            return index.term(last.index()) == last.term();
        }
        return installed
                .filter(snapshot -> snapshot.index() == last.index())
                .map(snapshot -> snapshot.last().equals(last))
                .orElse(true);
    }
}
