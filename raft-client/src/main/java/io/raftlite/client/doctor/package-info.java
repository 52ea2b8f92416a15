/**
 * Finds what is wrong in the responses of the nodes, and what to do about it. It sends no request.
 *
 * <p>{@code StatusAggregator} combines the {@code StatusReport} of each node into a {@code NodeState} of each member, and
 * {@code GroupState} classifies those. {@code Diagnosis} collects the findings of one group, and {@code GroupsExamination} those of
 * several. {@code Survey} creates the released {@code ClusterStatus} last.
 */
@NullMarked
package io.raftlite.client.doctor;

import org.jspecify.annotations.NullMarked;
