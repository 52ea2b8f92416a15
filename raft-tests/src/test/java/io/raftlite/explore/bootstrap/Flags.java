package io.raftlite.explore.bootstrap;

import io.raftlite.bootstrap.LocalState.Origin;

/** The flags with which a node first starts on a disk. They stay in place for the life of that disk. */
enum Flags {
    USUAL("its usual flags", Origin.NOTHING),
    RESTORE("--restore", Origin.BACKUP),
    FIRST_INDEX("--first-index", Origin.FIRST_INDEX),
    JOIN("--join", Origin.NOTHING);

    final String text;
    final Origin origin;

    Flags(String text, Origin origin) {
        this.text = text;
        this.origin = origin;
    }

    /** Returns the cluster id of founders with these flags. */
    @SuppressWarnings("EnumOrdinal") // The ids need only differ.
    int cluster() {
        return ordinal() + 1;
    }
}
