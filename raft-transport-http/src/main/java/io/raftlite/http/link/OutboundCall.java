package io.raftlite.http.link;

import io.raftlite.http.codec.LinkFrame;
import io.raftlite.http.codec.MalformedException;
import java.nio.ByteBuffer;

/** A call, as a link sends it. Thread-safe. */
public interface OutboundCall {
    ByteBuffer body();

    /** Returns whether the call may be sent. If it has failed as unsent, it never may: the caller repeats it elsewhere. */
    boolean begin();

    /** Receives a frame of the response. */
    void read(LinkFrame kind, ByteBuffer content) throws MalformedException;

    /** Ends the call, unless it has ended. */
    void fail(String reason);

    boolean isOver();

    /** Runs a short task when the call has ended. */
    void onEnd(Runnable task);
}
