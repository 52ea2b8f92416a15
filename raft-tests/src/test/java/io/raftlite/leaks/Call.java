package io.raftlite.leaks;

/** A request, or a call of the client, that closes or undoes whatever it has opened. It throws unless it has its expected outcome. */
interface Call {
    void run() throws Exception;
}
