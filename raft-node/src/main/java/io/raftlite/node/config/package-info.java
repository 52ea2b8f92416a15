/**
 * The internal form of a {@link io.raftlite.node.NodeConfig}: its further settings, and which group it is for.
 */
@NullMarked
package io.raftlite.node.config;

import org.jspecify.annotations.NullMarked;
