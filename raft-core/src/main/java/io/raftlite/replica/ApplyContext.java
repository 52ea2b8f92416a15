package io.raftlite.replica;

/**
 * The position in the log at which a state machine is called. It is the same at every member, and in every replay.
 *
 * @param index the index of the entry
 * @param timeMillis its log time; see {@link StateMachine#apply(long, long, java.nio.ByteBuffer)}
 * @param version the {@linkplain Versions version of the group} at that entry; 1 for a program that declares none
 */
public record ApplyContext(long index, long timeMillis, int version) {}
