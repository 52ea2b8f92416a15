package io.raftlite.node.memory;

/** What an {@link OutOfMemoryError} lacks. Only its message says so, and a larger heap helps only if it is the heap. */
public enum Shortage {
    DIRECT_MEMORY("buffer memory", "the direct memory is used up", "a larger -XX:MaxDirectMemorySize"),
    METASPACE("Metaspace", "the memory for classes is used up", "a larger -XX:MaxMetaspaceSize"),
    THREADS("native thread", "no thread can be started", "higher limits on the threads and the memory of its process"),
    HEAP("", "the heap is used up", "a larger heap: java -Xmx2g -jar raft-node.jar ...");

    private static final Shortage[] ALL = values();

    private final String marker;
    private final String problem;
    private final String remedy;

    Shortage(String marker, String problem, String remedy) {
        this.marker = marker;
        this.problem = problem;
        this.remedy = remedy;
    }

    /** Classifies an error; allocates nothing once this class is initialized. */
    public static Shortage of(OutOfMemoryError error) {
        String message = error.getMessage();
        for (Shortage shortage : ALL) {
            if (message != null && message.contains(shortage.marker)) {
                return shortage;
            }
        }
        return HEAP;
    }

    public String problem() {
        return problem;
    }

    /** Returns with what the node should be started. */
    public String remedy() {
        return remedy;
    }
}
