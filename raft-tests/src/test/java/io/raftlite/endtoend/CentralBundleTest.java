package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;

/**
 * Builds the bundle of the profile {@code central} with a throwaway key, and checks it against the requirements at
 * central.sonatype.org/publish/requirements. It uploads nothing.
 */
@Tag("installation")
@ExtendWith(SkipReason.class)
class CentralBundleTest {
    static final List<String> LIBRARIES = List.of(
            "raft-core",
            "raft-transport-http",
            "raft-storage",
            "raft-node",
            "raft-common",
            "raft-client",
            "raft-tests");

    private static final String VERSION = "99.0.0";
    private static final String URL = "https://git.example.com/raft-lite";

    @TempDir
    Path home;

    private Path clone;
    private PrivateMaven maven;
    private String deploy;

    @BeforeEach
    void prepare() throws Exception {
        clone = PrivateMaven.cloneInto(home);
        maven = new PrivateMaven(home.resolve("repository"));
        // Should skipUpload ever stop working, the addresses send a release or a snapshot to a closed port.
        String closed = "http://127.0.0.1:" + FreePorts.next();
        String options = " -B -DskipUpload -DcentralBaseUrl=" + closed + " -DcentralSnapshotsUrl=" + closed;
        // The profile "users" would add the Javadoc, which "central" must do by itself.
        deploy = documentedCommand() + options + " -P-users -Dspotless.check.skip";
    }

    /** Returns the command that the owner is told to run, without its two properties. */
    static String documentedCommand() throws IOException {
        return Readme.read(".github/CONTRIBUTING.md").section("A release").mavenCommands().stream()
                .filter(command -> command.contains("-Pcentral"))
                .map(command -> command.replaceAll(" -Dcentral\\.\\S+", ""))
                .findFirst()
                .orElseThrow();
    }

    /** The BOM has its own copy of the rules, and fails first in a build of all modules. */
    @ParameterizedTest
    @ValueSource(strings = {"raft-bom", "raft-lite"})
    void the_profile_names_each_missing_property_and_refuses_a_snapshot(String module) throws Exception {
        setVersion(VERSION + "-SNAPSHOT");

        assertThat(maven.run(clone, deploy + " -pl :" + module, 1))
                .contains("Add -Dcentral.url=", "Add -Dcentral.developer=", "cannot be a snapshot");
    }

    @Test
    void the_bundle_has_every_artifact_with_its_metadata_signature_and_checksums() throws Exception {
        maven.setVariable("MAVEN_GPG_KEY", createKey());
        setVersion(VERSION);
        // These are global settings, so the user's mirrors and proxies still apply.
        Path settings = Files.writeString(
                home.resolve("settings.xml"),
                "<settings><servers><server><id>central</id><username>u</username><password>p</password></server></servers></settings>");

        maven.run(clone, deploy + " -gs " + settings + " -Dcentral.url=" + URL + " -Dcentral.developer=Ann");

        try (FileSystem bundle =
                FileSystems.newFileSystem(find(clone, "central-bundle.zip").get(0))) {
            Path group = bundle.getPath("io/raftlite");
            for (String library : LIBRARIES) {
                checkArtifact(group, library, ".pom", ".jar", "-sources.jar", "-javadoc.jar");
            }
            checkArtifact(group, "raft-bom", ".pom");
            checkArtifact(group, "raft-lite", ".pom");
            try (Stream<Path> artifacts = Files.list(group)) {
                assertThat(artifacts).hasSize(LIBRARIES.size() + 2);
            }
            assertThat(read(pom(group, "raft-bom"), "count(dependencyManagement//dependency)"))
                    .isEqualTo("" + LIBRARIES.size());
            assertThat(read(pom(group, "raft-client"), "dependencies/dependency[artifactId='raft-common']/version"))
                    .isEqualTo(VERSION);
        }
    }

    private String createKey() throws IOException, InterruptedException {
        try {
            SystemCommand.run("gpg", "--version");
        } catch (IOException missing) {
            Assumptions.abort("skipped: it takes gpg: " + missing.getMessage());
        }
        Files.createDirectory(home.resolve("gpg"));
        Path key = home.resolve("key.asc");
        try {
            gpg("--passphrase", "", "--quick-generate-key", "Throwaway", "rsa2048", "sign");
            gpg("--armor", "--output", key.toString(), "--export-secret-keys");
        } finally {
            SystemCommand.run("gpgconf", "--homedir", home.resolve("gpg").toString(), "--kill", "gpg-agent");
        }
        return Files.readString(key);
    }

    private void gpg(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of("gpg", "--batch", "--homedir", home.resolve("gpg").toString()));
        command.addAll(List.of(arguments));
        SystemCommand.run(command.toArray(String[]::new));
    }

    private void setVersion(String version) throws Exception {
        String old = read(clone.resolve("pom.xml"), "version");
        for (Path pom : find(clone, "pom.xml")) {
            Files.writeString(
                    pom, Files.readString(pom).replaceFirst("<version>" + old + "<", "<version>" + version + "<"));
        }
    }

    private static List<Path> find(Path root, String name) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.endsWith(name)).toList();
        }
    }

    private static Path pom(Path group, String artifact) {
        return group.resolve(artifact + "/" + VERSION + "/" + artifact + "-" + VERSION + ".pom");
    }

    private void checkArtifact(Path group, String artifact, String... endings) throws Exception {
        Path pom = pom(group, artifact);
        for (String ending : endings) {
            checkFile(pom.resolveSibling(artifact + "-" + VERSION + ending));
        }
        try (Stream<Path> files = Files.list(pom.getParent())) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .as("Central never deletes a file, so it must get no other")
                    .filteredOn(name -> !name.matches(".*\\.(asc|md5|sha\\d+)"))
                    .hasSameSizeAs(endings);
        }
        for (String element :
                List.of("groupId", "name", "description", "licenses/license/name", "licenses/license/url")) {
            assertThat(read(pom, element))
                    .as("%s of %s", element, artifact)
                    .isNotBlank()
                    .doesNotContain("${");
        }
        assertThat(List.of(
                        read(pom, "url"),
                        read(pom, "scm/url"),
                        read(pom, "scm/connection"),
                        read(pom, "developers/developer/name")))
                .as(artifact)
                .containsExactly(URL, URL, "scm:git:" + URL, "Ann");
    }

    private void checkFile(Path file) throws Exception {
        byte[] bytes = Files.readAllBytes(file);
        for (Map.Entry<String, String> checksum :
                Map.of(".md5", "MD5", ".sha1", "SHA-1").entrySet()) {
            assertThat(Files.readString(file.resolveSibling(file.getFileName() + checksum.getKey()))
                            .strip())
                    .isEqualTo(HexFormat.of()
                            .formatHex(MessageDigest.getInstance(checksum.getValue())
                                    .digest(bytes)));
        }
        Path signature = Files.write(
                home.resolve("signature.asc"), Files.readAllBytes(file.resolveSibling(file.getFileName() + ".asc")));
        gpg(
                "--verify",
                signature.toString(),
                Files.write(home.resolve("signed"), bytes).toString());
    }

    /** Evaluates an XPath expression at the root element of a POM. */
    static String read(Path pom, String path) throws Exception {
        try (var in = Files.newInputStream(pom)) {
            Document document =
                    DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(in);
            return XPathFactory.newInstance().newXPath().evaluate(path, document.getDocumentElement());
        }
    }
}
