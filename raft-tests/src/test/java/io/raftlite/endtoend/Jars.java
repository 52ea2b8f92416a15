package io.raftlite.endtoend;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The built jars, and the commands that start them quickly. */
public final class Jars {

    /** The JVM's optimizing compiler (C2) costs more than it gains in processes that run for seconds. */
    static final String C1_ONLY = "-XX:TieredStopAtLevel=1";

    static final String HEAP = "-Xmx256m";

    /** The paths of the jars in a checkout. */
    static final String NODE = "raft-node/target/raft-node.jar";

    static final String CLIENT = "raft-client/target/raft-client.jar";

    private Jars() {}

    static Path root() {
        Path here = Path.of("").toAbsolutePath();
        return Files.exists(here.resolve("raft-node")) ? here : here.getParent();
    }

    public static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /** Returns a command that starts a short program with little CPU time. Its collector is not the default one. */
    public static List<String> quickJava(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                java(),
                C1_ONLY,
                // Most methods of a short program end before compiling them pays.
                "-XX:Tier3InvocationThreshold=2000",
                "-XX:Tier3MinInvocationThreshold=1000",
                "-XX:Tier3CompileThreshold=15000",
                "-XX:+UseSerialGC",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote"));
        command.addAll(List.of(arguments));
        return command;
    }

    static Path nodeJar() {
        return built(NODE);
    }

    /** Returns the command that starts the JVM of a node. It has the default collector: a node's limits depend on it. */
    static List<String> nodeJava(Path jar) {
        List<String> command = new ArrayList<>(List.of(java(), C1_ONLY, HEAP));
        command.addAll(ClassDataArchive.options(jar));
        return command;
    }

    /** Returns the command that starts the node's jar as quickly as possible, without its arguments. */
    static List<String> nodeCommand() {
        return nodeCommand(nodeJar());
    }

    /** Like {@link #nodeCommand()}, for the jar of any release. */
    static List<String> nodeCommand(Path jar) {
        List<String> command = nodeJava(jar);
        command.addAll(List.of("-jar", jar.toString()));
        return command;
    }

    static Path clientJar() {
        return built(CLIENT);
    }

    private static Path built(String jar) {
        Path path = root().resolve(jar);
        if (!Files.exists(path)) {
            throw new IllegalStateException(jar + " is missing: these tests run the built jars, by mvn verify");
        }
        return path;
    }

    /** Returns the command that starts the client's jar as quickly as possible, without its arguments. */
    static List<String> clientCommand() {
        return clientCommand(clientJar());
    }

    /** Like {@link #clientCommand()}, for the jar of any release. */
    static List<String> clientCommand(Path jar) {
        List<String> command = quickJava("-jar", jar.toString());
        command.addAll(1, ClassDataArchive.options(jar));
        return command;
    }
}
