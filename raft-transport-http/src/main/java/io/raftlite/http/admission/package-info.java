/**
 * Says who this node is, and decides whose requests it accepts.
 *
 * <pre>
 *   {@link LocalHandshake}       the headers that this node sends
 *   {@link AdmissionCheck}       refuses a sender whose headers do not match this node and its {@link KnownPeer}s
 *   {@link MemberCertificates}   refuses a sender whose certificate is not that member's, by a {@link TlsPolicy}
 *   {@link AdmissionSchedule}    when the sender on an open channel is checked again
 *   {@link DuplicateDetector}    finds a second process that runs on a copy of a member's data
 * </pre>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.http.admission;

import org.jspecify.annotations.NullMarked;
