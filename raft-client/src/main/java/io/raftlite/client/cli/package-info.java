/**
 * The command line: it parses, calls {@link io.raftlite.client.RaftClient} or an operation of {@code client.admin}, and prints.
 *
 * <ul>
 *   <li>Start: {@code ClientProgram} tries {@code FastPath}, then picocli with {@code RaftClientCommand}.
 *   <li>Subcommands: they extend {@code Subcommand}, and get client and output from {@code CommandContext}.
 *   <li>Several groups: {@code AllGroups} runs a command for each.
 *   <li>Input and output: {@code Arguments}, {@code TextInput}, {@code StatusView}, {@code MembersView}, {@code Table}.
 *   <li>Commands run under a lock or a watch: {@code ChildProcess}, {@code StopSchedule}, {@code OrphanGuard}, {@code GracefulExit}.
 * </ul>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.client.cli;

import org.jspecify.annotations.NullMarked;
