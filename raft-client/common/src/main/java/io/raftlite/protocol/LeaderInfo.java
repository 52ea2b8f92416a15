package io.raftlite.protocol;

import java.util.Optional;

/**
 * The leader that a node knows.
 *
 * @param url empty if the node does not know its address yet
 */
public record LeaderInfo(String id, String name, Optional<String> url) {}
