/** Checks that a checked exception of a program's code does what an unchecked one does. */
@NullMarked
package io.raftlite.callbacks;

import org.jspecify.annotations.NullMarked;
