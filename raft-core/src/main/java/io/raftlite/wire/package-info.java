/** Messages as bytes. {@link io.raftlite.wire.MessageCodec} is all that a transport needs. */
@NullMarked
package io.raftlite.wire;

import org.jspecify.annotations.NullMarked;
