package io.raftlite.sim.client;

/** The kinds of guarantees that a {@link ClientRun} judges. {@code simulation.md} has their conditions. */
enum ClientRule {
    DATA,
    LOCKS,
    WATCHES,
    PROGRESS,
    COST
}
