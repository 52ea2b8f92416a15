package io.raftlite.typed;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a record as a query of a {@link TypedMachine}, or an interface whose records all are. {@code submit} refuses it, so it does not reach
 * {@code apply}. A query that is in the log already is still applied.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface ReadOnlyQuery {}
