package io.raftlite;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lets Jackson read back a record with a getter that is no component. Jackson writes a field for the getter, and would refuse to read it.
 *
 * <p>Programs need no Jackson, because Java skips annotations whose classes are missing. Directly on a record, Jackson's annotation would make
 * {@code javac -Xlint} warn in those programs.
 */
@JacksonAnnotationsInside
@JsonIgnoreProperties(ignoreUnknown = true)
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@interface HasDerivedGetters {}
