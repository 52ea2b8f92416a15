package io.raftlite.client.http;

/** Receives the progress of a long operation, on the thread that runs it. */
public interface ProgressListener {
    ProgressListener NONE = (step, bytes, totalBytes) -> {};

    /** Reports the current step; a size is 0 if it is unknown. */
    void report(String step, long bytes, long totalBytes);
}
