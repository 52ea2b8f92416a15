/**
 * The cluster of {@code raft-node demo}: processes that it can kill, behind relays that can cut their connections.
 *
 * <pre>
 *   {@link RunningDemo}     starts the {@link DemoCluster} and its {@link ControlServer}
 *   {@link DemoClient}      sends a {@link DemoAction} to that server, from another terminal
 *   {@link DemoMembers}     follows which nodes are members
 *   {@link DemoNode}        a process behind a {@link Relay}, which applies the faults of the {@link DemoNetwork}
 * </pre>
 *
 * <p>Each node listens on a hidden port, and nodes reach each other through the relays too. Those work on TCP connections, not on packets. When a
 * cut link is repaired, the connections that lost something are closed. With {@code drop}, a lost chunk arrives 200 ms later, as if TCP had sent it
 * again, and twice as late each further time; after six losses in a row the connection breaks.
 *
 * <p>It uses nodes only through their command line and their HTTP API. Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.node.demo;

import org.jspecify.annotations.NullMarked;
