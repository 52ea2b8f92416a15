package io.raftlite.node.catalog;

import io.raftlite.ConfigurationChange;
import io.raftlite.Status;
import io.raftlite.node.storage.Birth;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The groups of one node: those that were created through the catalog, and the fixed ones that its program starts by itself. */
public interface LocalGroups {
    /**
     * A group of the catalog that has data here.
     *
     * @param cluster its cluster id
     * @param status empty if it does not run
     * @param listing empty if the copy comes from the trash or from a release before 1.6, or was recovered, until the catalog lists it
     */
    record Local(GroupFile file, String cluster, Optional<Status> status, Optional<ListingFile> listing) {
        public boolean isOutdated() {
            return listing.filter(ListingFile::isOutdated).isPresent();
        }
    }

    /**
     * A group of either sort that runs here in its first configuration.
     *
     * @param isEmpty whether its log has no entry
     * @param mayFound whether it has the permit to found a log
     */
    record Founder(String group, boolean isEmpty, boolean mayFound) {}

    /**
     * The groups of a node at one moment.
     *
     * @param created those of the catalog, by name
     * @param fixed the names of the fixed ones that run here, or have data
     * @param busy the groups that are being opened or deleted, about which the other fields may be incomplete
     * @param resumable the groups that have stopped on a full disk, and should be opened again now
     */
    record Inventory(
            Map<String, Local> created,
            Set<String> fixed,
            List<Founder> founders,
            Set<String> busy,
            Set<String> resumable) {}

    Inventory inventory();

    /** Gives or takes the permit to found a log. A group starts without it. */
    void permitFounding(String group, boolean isPermitted);

    /** Creates the data of a group, and starts it. Blocks briefly: a slow group is {@code busy} until it has started or failed. */
    void create(GroupEntry group, Birth birth, boolean mayFound, ListingFile listing) throws IOException;

    /** Stores what the catalog says about a copy, and closes the copy if it is outdated; blocks. Does nothing if it was replaced since. */
    void mark(String group, Local copy, ListingFile listing) throws IOException;

    /** Opens a {@code resumable} group again; blocks like {@link #create}. */
    void resume(String group) throws IOException;

    /** Closes a group, and keeps its data; blocks. */
    void stop(String group);

    /** Closes a group, and deletes its data; blocks. Does nothing if there is none. */
    void delete(String group) throws IOException;

    CompletableFuture<?> change(String group, ConfigurationChange change);

    /**
     * Asks another node for the committed log id of its copy of a group; blocks.
     *
     * @return 0 if it has none; empty if the node does not respond
     */
    OptionalLong logIdAt(String port, String group);
}
