package io.raftlite.node.group;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HexFormat;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Distinguishes two builds of a program, which need not declare any version. A rule of a state machine may be in any class, so the
 * fingerprint is the sum of the checksums of all classes in the jars of its class loader, and in the directories of its top package. A
 * second build of the same source has the same one.
 */
final class CodeFingerprint {
    private static final ClassValue<String> OF_MACHINE = new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> machine) {
            try {
                return HexFormat.of()
                        .toHexDigits(Long.hashCode(ofClass(machine) + ofJars(machine) + ofDirectories(machine)));
            } catch (IOException | URISyntaxException failure) {
                throw new IllegalStateException("cannot read the classes of " + machine.getName(), failure);
            }
        }
    };

    private CodeFingerprint() {}

    /** Returns the fingerprint of the program around a state machine. The first call reads files. */
    static String of(Class<?> machine) {
        return OF_MACHINE.get(machine);
    }

    /** Also finds the class of a program that runs from its source file. */
    private static long ofClass(Class<?> machine) throws IOException {
        try (InputStream code =
                machine.getResourceAsStream("/" + machine.getName().replace('.', '/') + ".class")) {
            return code == null ? 0 : checksum(code.readAllBytes());
        }
    }

    private static long ofJars(Class<?> machine) throws IOException {
        long sum = 0;
        for (URL manifest : Collections.list(machine.getClassLoader().getResources(JarFile.MANIFEST_NAME))) {
            if (manifest.openConnection() instanceof JarURLConnection connection) {
                // The cached jar stays open: the class loader may share it.
                sum += connection.getJarFile().stream()
                        .filter(entry -> entry.getName().endsWith(".class"))
                        .mapToLong(entry -> entry.getCrc())
                        .sum();
            }
        }
        return sum;
    }

    /** The root of a class path may be a whole home directory, so only its own files count for a machine without a package. */
    private static long ofDirectories(Class<?> machine) throws IOException, URISyntaxException {
        String top = machine.getPackageName().replaceFirst("\\..*", "");
        long sum = 0;
        for (URL directory : Collections.list(machine.getClassLoader().getResources(top))) {
            if (directory.getProtocol().equals("file")) {
                try (Stream<Path> files =
                        Files.walk(Path.of(directory.toURI()), top.isEmpty() ? 1 : Integer.MAX_VALUE)) {
                    for (Path file : files.filter(one -> one.toString().endsWith(".class"))
                            .toList()) {
                        sum += checksum(Files.readAllBytes(file));
                    }
                }
            }
        }
        return sum;
    }

    private static long checksum(byte[] code) {
        CRC32 crc = new CRC32();
        crc.update(code);
        return crc.getValue();
    }
}
