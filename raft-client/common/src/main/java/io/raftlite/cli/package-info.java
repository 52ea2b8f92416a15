/**
 * What the command lines of the client and of the node share. Only this package of the module needs picocli.
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.cli;

import org.jspecify.annotations.NullMarked;
