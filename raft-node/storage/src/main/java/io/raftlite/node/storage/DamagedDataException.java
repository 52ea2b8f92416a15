package io.raftlite.node.storage;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The data of a member is damaged or incomplete, so it must come from the other members. The steps for that depend on what runs the
 * member, so each caller adds its own {@linkplain #with remedy}. For this library only.
 */
public final class DamagedDataException extends StorageException {

    private static final long serialVersionUID = 1L;

    private static final String REMEDY =
            "move the directory aside, start the node with its usual flags, and run: raft-client members repair ID";

    private final String fault;
    private final boolean hasRemedy;

    public DamagedDataException(String fault) {
        this(fault, false, null);
    }

    public DamagedDataException(String fault, Throwable cause) {
        this(fault, false, cause);
    }

    private DamagedDataException(String fault, boolean hasRemedy, @Nullable Throwable cause) {
        super(hasRemedy ? fault : fault + "; " + REMEDY, cause);
        this.fault = fault;
        this.hasRemedy = hasRemedy;
    }

    /** Returns the exception for a fault whose text says what to do already. */
    public static DamagedDataException withRemedy(String fault) {
        return new DamagedDataException(fault, true, null);
    }

    /** Returns the outermost such exception among a failure and its causes. */
    public static Optional<DamagedDataException> in(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DamagedDataException damage) {
                return Optional.of(damage);
            }
        }
        return Optional.empty();
    }

    /** Returns what is wrong. */
    public String fault() {
        return fault;
    }

    /** Returns the message with another remedy. */
    public String with(String remedy) {
        return hasRemedy ? fault : fault + "; " + remedy;
    }

    DamagedDataException prefixed(String prefix) {
        return new DamagedDataException(prefix + fault, hasRemedy, this);
    }
}
