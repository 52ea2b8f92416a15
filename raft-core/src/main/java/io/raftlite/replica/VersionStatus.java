package io.raftlite.replica;

/**
 * The {@linkplain Versions version of a group} at one member.
 *
 * @param inForce the version after the last entry that this member has applied
 * @param declared what its program knows
 * @param hasRisen whether the group has ever risen, so that a program without versions cannot read its data
 * @param neededByTimer the higher version for which the next timer waits; 0 if none does, or this member does not lead
 */
public record VersionStatus(int inForce, Versions declared, boolean hasRisen, int neededByTimer) {}
