package io.raftlite;

/**
 * The id of a member of a cluster, used in votes, configurations and messages.
 *
 * <p>The id never changes; the member's address may. It is any text of 1 to 255 characters without control characters,
 * so it can also be a URL. Ids are ordered by their text.
 *
 * @param value the text, or the empty text for {@link #NONE}
 */
@HasDerivedGetters
public record NodeId(String value) implements Comparable<NodeId> {
    /** Means "nobody": no vote given, no leader known. It is never a member. */
    public static final NodeId NONE = new NodeId("");

    private static final int MAX_LENGTH = 255;

    public NodeId {
        if (value.length() > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "node id has " + value.length() + " characters, at most " + MAX_LENGTH + " are allowed");
        }
        for (int i = 0; i < value.length(); i++) {
            if (Character.isISOControl(value.charAt(i))) {
                throw new IllegalArgumentException("node id has a control character at position " + i);
            }
        }
        // All groups of a node then share a few texts, and a comparison misses the CPU's cache less often.
        value = value.intern();
    }

    /** Creates an id; unlike the constructor it refuses the empty text of {@link #NONE}. */
    public static NodeId of(String value) {
        if (value.isEmpty()) {
            throw new IllegalArgumentException("node id is empty");
        }
        return new NodeId(value);
    }

    /** Returns whether this is {@link #NONE}. */
    public boolean isNone() {
        return value.isEmpty();
    }

    // Each step compares ids dozens of times. The generated methods are chains of method handles, which are slow until
    // the JIT compiler has inlined them, and make all callers slow to compile.
    @Override
    public boolean equals(Object other) {
        return this == other || (other instanceof NodeId id && value.equals(id.value));
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }

    @Override
    public int compareTo(NodeId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return isNone() ? "none" : value;
    }
}
