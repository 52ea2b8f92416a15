/**
 * Carries the messages of Raft over HTTP: OkHttp sends, Undertow receives.
 *
 * <pre>
 * For each group
 *   {@link HttpTransport}    sends messages to the other members, and creates the handlers
 *   {@link PeerHandler}      receives messages, for the {@link Inbox} of the node
 *   {@link PeerCalls}        calls another member, whose {@link CallHandler} responds
 *   {@link SnapshotPuller}   downloads a snapshot, which a {@link SnapshotHandler} sends
 * For all groups of a node
 *   {@link Links}            its connections: two to each other node, and two from it
 *   {@link Security}         whether they are encrypted, and which certificates members have
 *   {@link ByteBudget}       limits the memory for bodies
 * Internal packages; each uses only those below it
 *   peer             what a group knows about each other member, and how it sends to it and receives from it
 *   socket           links and single requests on OkHttp and Undertow
 *   link             the connections that all groups share, without HTTP
 *   admission        who this node is, and whose requests it accepts
 *   codec            messages, headers and refusals as bytes
 * </pre>
 *
 * <p>A <i>link</i> is a connection that all groups share, and a <i>channel</i> is one group's stream on it. A <i>call</i> is a
 * request that a node forwards to the leader. A <i>run</i> is one start of a process, with a random id.
 */
@NullMarked
package io.raftlite.http;

import org.jspecify.annotations.NullMarked;
