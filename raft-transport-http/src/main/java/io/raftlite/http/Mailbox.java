package io.raftlite.http;

import io.raftlite.Message;
import io.raftlite.NodeId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Forwards to the inbox, which is created after the transport. Until then messages are dropped. */
final class Mailbox implements Inbox {
    private final Consumer<Message> observer;
    private volatile @Nullable Inbox inbox;

    /** @param observer sees each message before the inbox */
    Mailbox(Consumer<Message> observer) {
        this.observer = observer;
    }

    void open(Inbox to) {
        if (inbox != null) {
            throw new IllegalStateException("this transport has an inbox already");
        }
        inbox = to;
    }

    @Override
    public void receive(Message message) {
        Inbox to = inbox;
        if (to != null) {
            observer.accept(message);
            to.receive(message);
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        Inbox to = inbox;
        if (to != null) {
            to.disconnected(peer);
        }
    }

    @Override
    public void unreachable(NodeId peer) {
        Inbox to = inbox;
        if (to != null) {
            to.unreachable(peer);
        }
    }
}
