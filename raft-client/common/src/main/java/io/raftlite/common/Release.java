package io.raftlite.common;

import java.util.Objects;

/** The release of Raft Lite. It is compiled in, because the manifest of an application's jar has that application's version. */
public final class Release {
    /** The version in the POM; {@code ReleaseTest} compares them. */
    static final String NUMBER = "3.0.0-SNAPSHOT";

    private Release() {}

    /** Returns the number, and the commit if the build has named one, as in {@code 3.0.0-SNAPSHOT+1a2b3c4}. */
    public static String version() {
        return ofJar().startsWith(NUMBER + "+") ? ofJar() : NUMBER;
    }

    /** Returns the {@link #version}, and that of the application if its jar contains Raft Lite. */
    public static String withApplication() {
        return ofJar().equals(version()) ? version() : version() + " in " + ofJar();
    }

    private static String ofJar() {
        return Objects.requireNonNullElse(Release.class.getPackage().getImplementationVersion(), NUMBER);
    }
}
