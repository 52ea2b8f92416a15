/**
 * What the modules of this library share about the version of a group. For this library only; programs declare their
 * {@code io.raftlite.replica.Versions}.
 */
@NullMarked
package io.raftlite.version;

import org.jspecify.annotations.NullMarked;
