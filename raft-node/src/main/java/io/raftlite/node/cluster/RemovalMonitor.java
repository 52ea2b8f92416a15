package io.raftlite.node.cluster;

import io.raftlite.node.RaftGroups;
import io.raftlite.node.catalog.CatalogGroup;
import io.raftlite.node.catalog.CatalogView;
import io.raftlite.node.catalog.LocalGroups;
import io.raftlite.node.catalog.LocalGroups.Local;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node from serving groups that were deleted while it was away or removed, by what a {@link CatalogProbe} finds. A removed
 * node gets no leftover for such a group, so it deletes the group here. A recovered catalog may lack a group that was not deleted, so
 * then the group only stops. It also closes outdated copies, because a node that was rolled back may be unable to read its own copy of
 * the catalog. The checks block.
 */
final class RemovalMonitor {
    private static final Logger logger = LoggerFactory.getLogger(RaftGroups.class);
    private static final long PERIOD_NANOS = Duration.ofSeconds(3).toNanos();

    private final String name;
    private final CatalogGroup catalog;
    private final LocalGroups groups;
    private final Supplier<Optional<CatalogProbe.Listing>> probe;
    private volatile long checkedNanos = System.nanoTime();

    RemovalMonitor(
            String name, CatalogGroup catalog, LocalGroups groups, Supplier<Optional<CatalogProbe.Listing>> probe) {
        this.name = name;
        this.catalog = catalog;
        this.groups = groups;
        this.probe = probe;
    }

    /** Returns whether {@link #check} is of use: a node that no leader of the catalog contacts may have been removed, or be refused. */
    boolean isDue() {
        return catalog.status().leader().isNone() && System.nanoTime() - checkedNanos >= PERIOD_NANOS;
    }

    /** Deletes or stops the groups that a removed node must not serve. Returns the names of all that must not be opened. */
    Set<String> check() {
        checkedNanos = System.nanoTime();
        Map<String, Local> before = groups.inventory().created();
        Optional<CatalogProbe.Listing> listing = before.isEmpty() ? Optional.empty() : probe.get();
        Set<String> barred = new TreeSet<>();
        if (listing.isEmpty()) {
            return barred;
        }
        boolean isRecovered = catalog.status().configuration().recoveries() > 0;
        groups.inventory().created().forEach((group, local) -> {
            String id = local.file().id();
            Local asked = before.get(group);
            if (asked == null || !asked.file().equals(local.file())) {
                return;
            }
            if (listing.get().isRemoved() && !listing.get().has(group, id)) {
                barred.add(group);
                giveUp(group, local, isRecovered);
            } else if (!local.isOutdated() && listing.get().view().excludes(group, local)) {
                barred.add(group);
                markOutdated(group, local, listing.get().view());
            } else if (listing.get().hasOther(group, id)) {
                barred.add(group);
            }
        });
        return barred;
    }

    private void markOutdated(String group, Local local, CatalogView view) {
        try {
            groups.mark(group, local, view.outdated(local));
        } catch (IOException failure) {
            logger.warn("{} [GROUP] cannot close the outdated group {}: {}", name, group, failure.getMessage());
        }
    }

    private void giveUp(String group, Local local, boolean keepsData) {
        try {
            if (!keepsData) {
                groups.delete(group);
            } else if (local.status().isPresent()) {
                groups.stop(group);
            }
        } catch (IOException failure) {
            logger.warn("{} [GROUP] cannot delete the group {}: {}", name, group, failure.getMessage());
        }
    }
}
