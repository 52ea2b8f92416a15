package io.raftlite.protocol;

/**
 * A record whose fields stand in the JSON object of its parent, without an object of their own. An optional one is present if the
 * parent has any of its fields.
 */
public interface Inline {}
