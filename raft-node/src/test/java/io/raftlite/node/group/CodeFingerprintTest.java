package io.raftlite.node.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CodeFingerprintTest {
    private static final class Machine {}

    private static final String MACHINE = Machine.class.getName().replace('.', '/') + ".class";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_rule_outside_the_class_of_the_machine_makes_another_program(boolean isJar) throws Exception {
        String first = fingerprint(build("first", isJar, 1));

        assertThat(fingerprint(build("rebuilt", isJar, 1))).isEqualTo(first);
        assertThat(fingerprint(build("changed", isJar, 2))).isNotEqualTo(first);
    }

    private Path build(String name, boolean isJar, int rule) throws IOException {
        Map<String, byte[]> classes;
        try (InputStream machine = Machine.class.getResourceAsStream("/" + MACHINE)) {
            classes = Map.of(MACHINE, machine.readAllBytes(), "io/shop/Rule.class", new byte[] {(byte) rule});
        }
        Path build = directory.resolve(name);
        if (isJar) {
            writeJar(build, classes);
        } else {
            writeFiles(build, classes);
        }
        return build;
    }

    private static void writeJar(Path file, Map<String, byte[]> classes) throws IOException {
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), new Manifest())) {
            for (Map.Entry<String, byte[]> one : classes.entrySet()) {
                jar.putNextEntry(new JarEntry(one.getKey()));
                jar.write(one.getValue());
            }
        }
    }

    private static void writeFiles(Path root, Map<String, byte[]> classes) throws IOException {
        for (Map.Entry<String, byte[]> one : classes.entrySet()) {
            Path file = root.resolve(one.getKey());
            Files.createDirectories(file.getParent());
            Files.write(file, one.getValue());
        }
    }

    private static String fingerprint(Path build) throws IOException, ClassNotFoundException {
        try (URLClassLoader loader = new URLClassLoader(new URL[] {build.toUri().toURL()}, null)) {
            return CodeFingerprint.of(loader.loadClass(Machine.class.getName()));
        }
    }
}
