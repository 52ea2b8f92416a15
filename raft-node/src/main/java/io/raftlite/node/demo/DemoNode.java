package io.raftlite.node.demo;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node of the demo: its relay, and its process if it runs. */
final class DemoNode {
    /** JVM options for a quick start; three nodes together get about the heap of one process. */
    private static final List<String> JAVA = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Xshare:auto",
            "-XX:MaxRAMPercentage=10",
            ParentProcessMonitor.FLAG);

    private final String name;
    private final int port;
    private final Relay relay;
    private @Nullable Process process;
    private @Nullable ProcessPause pause;

    DemoNode(String name, int port, Relay relay) {
        this.name = name;
        this.port = port;
        this.relay = relay;
    }

    String name() {
        return name;
    }

    /** Returns the port for clients and other nodes. */
    int port() {
        return port;
    }

    String url() {
        return "http://localhost:" + port;
    }

    Relay relay() {
        return relay;
    }

    /** Starts the process, unless it runs. The node listens on a free port behind its relay. */
    synchronized void start(InetAddress host, List<String> arguments) throws IOException {
        if (isRunning()) {
            return;
        }
        endPause();
        relay.open();
        int internalPort = freePort(host);
        Process started = launch(Stream.concat(
                        Stream.of("--id", name, "--port", String.valueOf(internalPort), "--advertise", url()),
                        arguments.stream())
                .toList());
        process = started;
        relay.serve(internalPort);
        // The holder of this monitor may wait for another exit, which needs the only thread of the common pool.
        var _ = started.onExit().thenRunAsync(() -> ended(started), Thread::startVirtualThread);
    }

    /** Starts a node with the Java and the classes of this program. It stops at the end of its input: see {@link ParentProcessMonitor}. */
    private static Process launch(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JAVA);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.raftlite.node.Main"));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        // Settings for real nodes in the environment are not meant for these.
        builder.environment().keySet().removeIf(name -> name.startsWith("RAFT_"));
        return builder.start();
    }

    private static int freePort(InetAddress host) throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, host)) {
            return socket.getLocalPort();
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private synchronized void ended(Process ended) {
        if (process == ended) {
            relay.close();
        }
    }

    synchronized void kill() throws IOException {
        if (process != null) {
            process.destroyForcibly().onExit().join();
            endPause();
        }
        relay.close();
    }

    synchronized void pause() throws IOException {
        long pid = running().pid();
        if (pause == null) {
            pause = ProcessPause.of(pid);
        }
    }

    synchronized void resume() throws IOException {
        running();
        endPause();
    }

    private void endPause() throws IOException {
        if (pause != null) {
            pause.close();
            pause = null;
        }
    }

    private Process running() {
        if (process == null || !process.isAlive()) {
            throw new IllegalArgumentException(name + " does not run; start it first");
        }
        return process;
    }

    synchronized boolean wasStarted() {
        return process != null;
    }

    synchronized boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Returns whether it runs, and is not paused. */
    synchronized boolean responds() {
        return isRunning() && pause == null;
    }

    /** Returns {@code running}, {@code killed} or {@code paused}. */
    synchronized String state() {
        return !isRunning() ? "killed" : pause != null ? "paused" : "running";
    }
}
