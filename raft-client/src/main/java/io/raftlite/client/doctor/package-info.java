/**
 * Finds what is wrong in the responses of the nodes, and what to do about it. It sends no request.
 * {@link io.raftlite.client.doctor.Diagnosis} examines one group, and {@link io.raftlite.client.doctor.GroupsExamination} several.
 */
@NullMarked
package io.raftlite.client.doctor;

import org.jspecify.annotations.NullMarked;
