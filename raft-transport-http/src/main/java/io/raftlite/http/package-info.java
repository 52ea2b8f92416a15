/**
 * Carries the messages of Raft over HTTP: OkHttp sends, Undertow receives.
 *
 * <pre>
 * What a node uses
 *   {@link HttpTransport}      sends messages to the other members, and makes the handlers
 *   {@link PeerHandler}        receives messages, for the {@link Inbox} of the node
 *   {@link PeerCalls}          calls another member, whose {@link CallHandler} answers
 *   {@link SnapshotPuller}     downloads a snapshot, which a {@link SnapshotHandler} sends
 * To another member
 *   {@link Peer}               everything about it
 *   {@link Whereabouts}        its address
 *   {@link PeerHealth}         whether it can be reached, and accepts our messages
 *   {@link Lanes}              the connections to it: {@link StreamLanes}, {@link LinkLanes} if several groups share them, or
 *                              {@link JsonLanes} with readable requests
 * From another member
 *   {@link Admission}          refuses what is not meant for this node, and {@link Refusal} says why
 *   {@link FoundingGate}       withholds pre-votes from an empty node while a member has data
 *   {@link StreamHandler}      accepts its streams
 *   {@link Resequencer}        restores the order of its appends
 *   {@link Inbound}            its requests that wait for an answer
 * Between nodes with several groups
 *   {@link Links}              the connections of this node
 *   {@link Link}               one of them to another node, on which each group has a {@link Channel}
 *   {@link InboundLink}        one of them from another node
 * </pre>
 */
@NullMarked
package io.raftlite.http;

import org.jspecify.annotations.NullMarked;
