package io.raftlite.sim.explore;

/**
 * One transition of an explored cluster.
 *
 * @param kind the kind of the action
 * @param server the position of the server
 * @param argument the number of a message, the number of writes that become durable or survive a crash, the target
 *     of a transfer, or for a change in the {@linkplain OldDisk#past past} its position there, counted from 1
 */
record Action(ActionKind kind, int server, int argument) {
    private static final int KIND_SHIFT = 27;
    private static final int SERVER_SHIFT = 24;
    private static final int SERVERS_MASK = 7;
    private static final int ARGUMENT_MASK = (1 << SERVER_SHIFT) - 1;

    /** A crash with an argument from this one on is a rollback. {@link ActionKind} is released, so it gets no new constant. */
    private static final int FIRST_IMAGE = 1 << 16;

    /** Returns the crash after which a server starts on the image with this number. */
    static Action rollback(int server, int image) {
        return new Action(ActionKind.CRASH, server, FIRST_IMAGE + image);
    }

    boolean isRollback() {
        return kind == ActionKind.CRASH && argument >= FIRST_IMAGE;
    }

    int image() {
        return argument - FIRST_IMAGE;
    }

    static Action of(ActionKind kind, int server) {
        return new Action(kind, server, 0);
    }

    /** Returns this action as one number, to store it compactly. */
    int code() {
        if (argument > ARGUMENT_MASK) {
            throw new IllegalStateException("an exploration tells apart at most " + ARGUMENT_MASK + " messages");
        }
        return (kind.code() << KIND_SHIFT) | (server << SERVER_SHIFT) | argument;
    }

    static Action of(int code) {
        return new Action(
                ActionKind.of(code >>> KIND_SHIFT), (code >>> SERVER_SHIFT) & SERVERS_MASK, code & ARGUMENT_MASK);
    }
}
