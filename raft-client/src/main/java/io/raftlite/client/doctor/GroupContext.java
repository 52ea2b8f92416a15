package io.raftlite.client.doctor;

import io.raftlite.client.text.Advice;
import java.net.URI;
import java.util.List;
import java.util.Set;

/**
 * What an examination of all groups adds to the diagnosis of one. It names the faults of whole nodes itself, once.
 *
 * @param explained the nodes that it has named as dead, as without their data, or as the host of a leftover
 * @param lost the ids of the nodes that are dead or without their data
 * @param growth how to get one more voter
 * @param isMoving whether a move of the group is in progress, which has a learner
 * @param standbys the ids of the standbys, which an examination of all groups knows even if they do not respond
 */
record GroupContext(
        String group, Set<URI> explained, List<String> lost, Advice growth, boolean isMoving, List<String> standbys) {}
