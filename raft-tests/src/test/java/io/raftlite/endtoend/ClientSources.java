package io.raftlite.endtoend;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Where a sample program comes from, and the document from which its client is generated. The node is always that of this build. */
enum ClientSources {
    CURRENT,
    /** A program of the last release, with the client of that release. */
    RELEASED,
    /** A program of the last release, whose client is generated again from today's document. */
    REGENERATED;

    static final String SAMPLES = "raft-tests/src/test/resources/clients/";

    /** The document with the routes of all kinds of nodes. */
    static final String DOCUMENT = "raft-node/src/main/resources/io/raftlite/node/api/openapi.json";

    void copySample(String name, Path directory) throws IOException, InterruptedException {
        Files.writeString(directory.resolve(name), read(SAMPLES + name, this != CURRENT));
    }

    void copyDocument(Path directory) throws IOException, InterruptedException {
        Files.writeString(directory.resolve("openapi.json"), read(DOCUMENT, this == RELEASED));
    }

    private static String read(String path, boolean isReleased) throws IOException, InterruptedException {
        return isReleased
                ? ReleaseCommit.LAST.read(path)
                : Files.readString(Jars.root().resolve(path));
    }
}
