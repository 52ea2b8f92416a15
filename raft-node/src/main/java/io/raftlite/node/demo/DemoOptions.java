package io.raftlite.node.demo;

import java.nio.file.Path;

/**
 * What the user of the demo may choose.
 *
 * @param port the first of the ports
 * @param data where the nodes keep their data, unless it is in memory
 * @param logLevel what the nodes log to the terminal
 * @param hasGroups whether the nodes host groups, in three zones
 */
public record DemoOptions(int port, Path data, boolean isInMemory, String logLevel, boolean hasGroups) {}
