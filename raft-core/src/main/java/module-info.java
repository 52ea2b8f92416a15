/**
 * The Raft protocol, and a member that replicates your state machine with it. It has no I/O and starts no thread: you give it a transport, a
 * clock and a scheduler. For a member with HTTP and a disk, use {@code raft-node}.
 *
 * <pre>{@code
 * class Sum extends TypedMachine<Long, Long, Long> { // commands, results, state
 *     private long total;
 *     protected Long apply(Long amount) { return total += amount; }
 *     protected Long state() { return total; }
 *     protected void restore(Long state) { total = state; }
 * }
 *
 * Sum sum = new Sum();
 * ReplicaDriver member = ReplicaDriver.builder("A", List.of("A", "B", "C"), sum)
 *         .inMemory(new SecureRandom()::nextLong)
 *         .transport(transport, snapshots) // yours; pass what arrives to member.receive
 *         .clock(System::nanoTime)
 *         .start(scheduler::schedule);
 * long total = member.submit(sum, 42L).join(); // at the leader
 * }</pre>
 *
 * <p>Begin with these five types:
 *
 * <ul>
 *   <li>{@link io.raftlite.typed.TypedMachine}: a state machine whose commands and state are your records.
 *   <li>{@link io.raftlite.replica.StateMachine}: the same on bytes, and the rules for both.
 *   <li>{@link io.raftlite.driver.ReplicaDriver}: one member, which takes commands and queries.
 *   <li>{@link io.raftlite.Transport}: how its messages reach the other members.
 *   <li>{@link io.raftlite.RaftException}: why a command has failed, and whether it may have been applied.
 * </ul>
 */
module io.raftlite.core {
    requires org.slf4j;
    requires static com.fasterxml.jackson.annotation;
    requires static org.jspecify;

    exports io.raftlite;
    // Not only to named modules, because the HTTP transport and the node are automatic ones.
    exports io.raftlite.bootstrap;
    exports io.raftlite.driver;
    exports io.raftlite.replica;
    exports io.raftlite.typed;
    exports io.raftlite.version;
    exports io.raftlite.wire;
    exports io.raftlite.wrapper;
}
