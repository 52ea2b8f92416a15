@NullMarked
package io.raftlite.sim.explore;

import org.jspecify.annotations.NullMarked;
