/**
 * The scheduler of all simulations. It is public only for the simulators in other packages, and promised to no program.
 */
@NullMarked
package io.raftlite.sim.events;

import org.jspecify.annotations.NullMarked;
