/** Reads the files that nodes and clients share: certificates and keys, which may change, and settings. Internal. */
@NullMarked
package io.raftlite.tls;

import org.jspecify.annotations.NullMarked;
