package io.raftlite.sim;

import io.raftlite.http.Links;
import io.raftlite.node.catalog.CatalogCommand;
import io.raftlite.node.storage.MemoryVolume;
import io.undertow.server.HttpHandler;
import java.time.Duration;

/** A machine that runs a whole node, as {@link SimWiring} sees it. */
interface SimNode extends SimMachine {
    /** Opens the port of the calling process. */
    void listen(HttpHandler port);

    Links createLinks(String name, Duration electionTimeout);

    MemoryVolume.Sizes sizes();

    /** Records that the catalog has applied a command of a process. */
    default void acknowledged(SimJvm sender, CatalogCommand command) {}
}
