/**
 * Decides whether a node without data may start a log, and whether one with data may resume it. It is for this library only; programs choose a {@link io.raftlite.Bootstrap}.
 *
 * <pre>
 *   {@link BootstrapRule}     the rule: a pure function of a {@link LocalState}, and of the {@link Evidence} about each other node
 *   {@link Decision}          its result, with the {@link Reason}
 *   {@link BootstrapGuard}    keeps the latest evidence, and lets a first election through only if the rule allows it
 *   {@link RecoveryGuard}     keeps a member with data from serving, if its log was recovered without it
 *   {@link MemberBootstrap}   executes the decisions for the replica of a node or a driver
 * </pre>
 *
 * <p>Transports only gather evidence. Nothing here has threads or locks, or does I/O.
 */
@NullMarked
package io.raftlite.bootstrap;

import org.jspecify.annotations.NullMarked;
