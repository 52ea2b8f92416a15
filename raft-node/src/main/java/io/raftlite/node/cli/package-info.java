/**
 * The command line of {@code raft-node}: its commands and its log.
 *
 * <pre>
 *   {@link NodeProgram}        parses the command line, and runs one of the classes named Command
 *   {@link NodeCommand}        starts a node; {@link ProcessShutdown} stops it
 *   {@link ConfigFile}         reads the file of --config; {@link io.raftlite.node.config} checks the settings
 *   {@link LogSetup}           logging: {@link LogbackSetup} to standard output, {@link RecentLogLines} for reports
 * </pre>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.node.cli;

import org.jspecify.annotations.NullMarked;
