package io.raftlite.node.demo;

import io.raftlite.common.ShellWord;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** How a reader starts our programs from the current directory: in a checkout, or where the archive was unpacked. */
public final class ProgramCommands {
    private ProgramCommands() {}

    public static String node() {
        return command("raft-node", ProgramCommands::shortened);
    }

    public static String client() {
        return command("raft-client", ProgramCommands::shortened);
    }

    /** Returns a command for a reader who does not see the current directory. */
    static String fromAnywhere(String program) {
        return command(program, UnaryOperator.identity());
    }

    private static Path shortened(Path jar) {
        Path here = Path.of("").toAbsolutePath();
        return jar.startsWith(here) ? here.relativize(jar) : jar;
    }

    /** Returns the name of the script if the jar is not found, as when the node is inside the jar of an application. */
    private static String command(String program, UnaryOperator<Path> written) {
        String classPath = System.getProperty("java.class.path");
        if (!classPath.endsWith("raft-node.jar") || classPath.contains(File.pathSeparator)) {
            return program;
        }
        Path own = Path.of(classPath).toAbsolutePath();
        return Stream.of("", "../../" + program + "/target/")
                .map(folder -> own.resolveSibling(folder + program + ".jar").normalize())
                .filter(Files::isRegularFile)
                .map(jar -> "java -jar " + ShellWord.of(written.apply(jar)))
                .findFirst()
                .orElse(program);
    }
}
