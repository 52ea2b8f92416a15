package io.raftlite.node.storage;

import java.nio.file.FileSystemException;
import java.nio.file.Path;

/** The name of a file of a running log now belongs to another file, such as a copy. */
final class ReplacedFileException extends FileSystemException {
    private static final long serialVersionUID = 1L;

    ReplacedFileException(Path file) {
        super(
                file.toString(),
                null,
                "it was replaced by another file while the node ran; put the original back if it still exists,"
                        + " and stop a node before you copy or move its data");
    }
}
