package io.raftlite.node.calls;

import io.raftlite.replica.Consistency;
import io.raftlite.replica.Origin;
import java.nio.ByteBuffer;

/** A call and the receiver of its result, as part of a batch. Its bytes must not change. */
public record CallRequest(Call call, ResultReceiver result) {
    public static CallRequest command(ByteBuffer command, Origin origin, ResultReceiver result) {
        return new CallRequest(new Call.Submit(command, origin), result);
    }

    /** Creates a query to the state machine of this node. */
    public static CallRequest query(ByteBuffer query, Consistency consistency, long minIndex, ResultReceiver result) {
        return new CallRequest(new Call.Read(query, consistency, minIndex), result);
    }
}
