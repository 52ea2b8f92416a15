/**
 * Decides who a member is at its start, and opens or creates its data, also from a backup.
 */
@NullMarked
package io.raftlite.node.bootstrap;

import org.jspecify.annotations.NullMarked;
