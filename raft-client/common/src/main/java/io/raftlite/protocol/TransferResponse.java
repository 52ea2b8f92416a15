package io.raftlite.protocol;

import java.util.Optional;

/** The leader after a transfer of leadership; empty if the node does not know the new one yet. */
public record TransferResponse(Optional<LeaderInfo> leader, long term) {}
