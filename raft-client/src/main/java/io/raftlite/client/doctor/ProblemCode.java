package io.raftlite.client.doctor;

import java.util.Locale;

/** Identifies the problem of a node. Programs see the names of the constants as codes, so none may be renamed. */
public sealed interface ProblemCode permits NodeProblem, UnreachableReason {
    String name();

    /** Returns the code for programs, such as {@code left-behind}. */
    default String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
