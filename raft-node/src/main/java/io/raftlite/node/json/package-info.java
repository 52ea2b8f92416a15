/** Converts between JSON and the bytes of a typed machine's commands and results, by its schema. */
@NullMarked
package io.raftlite.node.json;

import org.jspecify.annotations.NullMarked;
