package io.raftlite.endtoend;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Renders the Helm chart, which needs no cluster. */
final class Chart {
    static final Path DIRECTORY = Jars.root().resolve("raft-node/deploy");

    private static final Pattern SOURCE_OR_BLANK_LINE = Pattern.compile("(?m)^(# Source: .*)?\n");

    private Chart() {}

    /** Skips the test without Helm. */
    static void requireHelm() throws InterruptedException {
        DeployFilesTest.require("helm", "see https://helm.sh");
    }

    /**
     * Returns the objects of a release in the namespace {@code shop}, without the lines in which versions of Helm differ.
     *
     * @throws IOException with the message of Helm, if it refuses the values
     */
    static String render(String release, String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "helm", "template", release, DIRECTORY.toString(), "--namespace=shop", "--kube-version=1.34.0"));
        command.addAll(List.of(options));
        String objects = SystemCommand.run(command.toArray(String[]::new));
        // Warnings, as about the permissions of a kubeconfig, come before the first object.
        return SOURCE_OR_BLANK_LINE
                .matcher(objects.substring(objects.indexOf("---\n")))
                .replaceAll("");
    }
}
