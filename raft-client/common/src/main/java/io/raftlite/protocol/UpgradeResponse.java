package io.raftlite.protocol;

/**
 * The result of raising the version of a group.
 *
 * @param inForce at least the version that was asked for
 */
public record UpgradeResponse(long inForce) {}
