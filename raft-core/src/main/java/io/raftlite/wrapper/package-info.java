/** What the wrappers of the node and of the test kit share. For this library only. */
@NullMarked
package io.raftlite.wrapper;

import org.jspecify.annotations.NullMarked;
