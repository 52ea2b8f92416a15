/**
 * What a process has once, for all its groups: the port, links, threads and budgets, its certificates and tokens, and its drain.
 */
@NullMarked
package io.raftlite.node.host;

import org.jspecify.annotations.NullMarked;
