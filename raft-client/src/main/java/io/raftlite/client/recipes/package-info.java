/**
 * Coordination recipes: distributed locks, semaphores, leader election, divided work, service discovery and cached keys.
 *
 * <p>They are written against the public client alone, as any program could be.
 */
@NullMarked
package io.raftlite.client.recipes;

import org.jspecify.annotations.NullMarked;
