package io.raftlite.common;

import java.lang.reflect.Method;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the libraries that are too old. The application chooses their versions, and the JVM reports a missing method only when
 * some thread calls it: a node would start, and never elect a leader.
 *
 * <p>The checks look for methods, because a jar that bundles libraries has lost their version numbers. Each method is in a
 * class that old versions have too: a class that they lack might be found in a newer jar, later on the class path.
 */
public final class Libraries {
    /** Whether OkHttp returns the socket of an upgraded response. */
    static final boolean HAS_UPGRADES = has("okhttp3.Response", "socket");

    /** Whether OkHttp tries all addresses of a host, even if retries are off. */
    static final boolean HAS_FAST_FALLBACK = has("okhttp3.OkHttpClient$Builder", "fastFallback");

    private static final List<String> TOO_OLD = findTooOld();

    private Libraries() {}

    /**
     * Checks the libraries of a client.
     *
     * @throws IllegalStateException naming those that are too old, and what to do
     */
    public static void requireForClient() {
        problem(TOO_OLD).ifPresent(problem -> {
            throw new IllegalStateException(problem);
        });
    }

    /** Returns why no node can start, and what to do. */
    public static Optional<String> problemOfNode() {
        List<String> tooOld = new ArrayList<>(TOO_OLD);
        String undertow = "io.undertow.server.HttpServerExchange";
        if (!has(undertow, "requestCookies")) {
            tooOld.add(advice("Undertow", undertow, "io.undertow:undertow-core 2.2.37.Final"));
        }
        return problem(tooOld);
    }

    private static Optional<String> problem(List<String> tooOld) {
        return tooOld.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        String.join("; ", tooOld)
                                + ". Set the version in your build; 'mvn dependency:tree' shows where the present one comes from");
    }

    private static List<String> findTooOld() {
        List<String> tooOld = new ArrayList<>();
        if (!has("com.google.gson.stream.JsonReader", "setStrictness")) {
            tooOld.add(advice("Gson", "com.google.gson.stream.JsonReader", "com.google.code.gson:gson 2.11.0"));
        }
        // Only the first of these is named, because a newer OkHttp usually brings the others along.
        if (!has("okhttp3.EventListener", "canceled")) {
            tooOld.add(advice("OkHttp", "okhttp3.EventListener", "com.squareup.okhttp3:okhttp 4.12.0"));
        } else if (!has("kotlin.jvm.internal.Intrinsics", "checkNotNullParameter")
                || !initializes("okhttp3.Protocol")) {
            // The enums of OkHttp 5 need Kotlin 1.8.20.
            tooOld.add(advice("Kotlin", "kotlin.Unit", "org.jetbrains.kotlin:kotlin-stdlib 1.8.21"));
        } else if (!has("okhttp3.Response", "code") || !has("okio.Okio", HAS_UPGRADES ? "socket" : "sink$default")) {
            // The methods of Response cannot be listed if Okio lacks one of their types.
            tooOld.add(advice("Okio", "okio.Okio", "com.squareup.okio:okio and okio-jvm 3.18.1"));
        }
        return List.copyOf(tooOld);
    }

    private static boolean has(String type, String method) {
        try {
            for (Method declared : load(type).getDeclaredMethods()) {
                if (declared.getName().equals(method)) {
                    return true;
                }
            }
            return false;
        } catch (ClassNotFoundException | LinkageError missing) {
            return false;
        }
    }

    private static boolean initializes(String type) {
        try {
            Class.forName(type);
            return true;
        } catch (ClassNotFoundException | LinkageError missing) {
            return false;
        }
    }

    private static String advice(String library, String type, String minimum) {
        String action = ": use " + minimum + " or later";
        try {
            CodeSource jar = load(type).getProtectionDomain().getCodeSource();
            return library + (jar == null ? "" : " in " + jar.getLocation()) + " is too old" + action;
        } catch (ClassNotFoundException | LinkageError missing) {
            return library + " is missing" + action;
        }
    }

    private static Class<?> load(String type) throws ClassNotFoundException {
        return Class.forName(type, false, Libraries.class.getClassLoader());
    }
}
