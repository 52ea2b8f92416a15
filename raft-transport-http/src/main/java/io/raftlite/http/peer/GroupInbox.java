package io.raftlite.http.peer;

import io.raftlite.Message;
import io.raftlite.NodeId;

/** What the transport tells a group; the public {@code Inbox} describes the events. Its methods neither block nor throw. */
public interface GroupInbox {
    void receive(Message message);

    void disconnected(NodeId peer);

    void silent(NodeId peer);

    void timedOut(NodeId peer);
}
