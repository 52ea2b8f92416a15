package io.raftlite.http;

/** How this node sends its requests to its peers. It accepts both ways. */
public enum Wire {
    /** Binary frames on {@link Links}. A node without groups falls back to JSON if a proxy refuses the upgrade. */
    STREAM,
    /** JSON, one HTTP/1.1 request for each message: slower, but readable. Appends go one at a time. */
    JSON
}
