package io.raftlite.releases;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** A directory or file that a release has written. {@code record.sh}, beside the archives, says how. */
record Recording(String release, String name) {
    private static final Path ARCHIVES = Path.of("src", "test", "resources", "releases");
    private static final String KEYS = "/api/v1/kv/";
    private static final byte[] ZEROES = new byte[1 << 16];

    /** The keys that {@code record.sh} gives a TTL. */
    private static final List<String> WITH_TTL = List.of("leased", "changed");

    /**
     * What the release returned for a key.
     *
     * @param group the path of the key's group; empty at a node without groups
     */
    record Key(String group, String name, long version, String base64, boolean expires) {}

    /** Returns what each release has written under one of these names. */
    static Stream<Recording> named(String... names) throws IOException {
        List<String> releases;
        try (Stream<Path> files = Files.list(ARCHIVES)) {
            releases = files.map(file -> file.getFileName().toString())
                    .filter(file -> file.endsWith(".zip"))
                    .map(file -> file.replace(".zip", ""))
                    .sorted()
                    .toList();
        }
        return releases.stream()
                .flatMap(release -> Stream.of(names).map(name -> new Recording(release, name)))
                .filter(Recording::exists);
    }

    /** Returns whether the release is {@code 1.minor}, or a later one. */
    boolean isSince(int minor) {
        return !release.equals("first")
                && (!release.startsWith("1.") || Integer.parseInt(release.substring(2)) >= minor);
    }

    Path copyTo(Path directory) throws IOException {
        try (ZipFile archive = open()) {
            for (ZipEntry entry : Collections.list(archive.entries())) {
                if (entry.isDirectory() && entry.getName().startsWith(name + "/")) {
                    Files.createDirectories(directory.resolve(entry.getName()));
                } else if (entry.getName().equals(name) || entry.getName().startsWith(name + "/")) {
                    copySparsely(archive, entry, directory.resolve(entry.getName()));
                }
            }
        }
        return directory.resolve(name);
    }

    /** Leaves holes for zeroes: the segments of early releases have a gigabyte of them, which would all be written to the disk. */
    private static void copySparsely(ZipFile archive, ZipEntry entry, Path copy) throws IOException {
        try (InputStream in = archive.getInputStream(entry);
                RandomAccessFile out = new RandomAccessFile(copy.toFile(), "rw")) {
            out.setLength(entry.getSize());
            byte[] block = new byte[ZEROES.length];
            for (long position = 0; position < entry.getSize(); position += block.length) {
                int length = in.readNBytes(block, 0, block.length);
                if (!Arrays.equals(block, 0, length, ZEROES, 0, length)) {
                    out.seek(position);
                    out.write(block, 0, length);
                }
            }
        }
    }

    List<Key> keys() throws IOException {
        try (ZipFile archive = open();
                InputStream text = archive.getInputStream(archive.getEntry(name + ".txt"))) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split(KEYS + "| ", -1))
                    .map(words -> new Key(
                            words[0],
                            URLDecoder.decode(words[1], StandardCharsets.UTF_8),
                            Long.parseLong(words[2]),
                            words[3],
                            WITH_TTL.contains(words[1])))
                    .toList();
        }
    }

    private boolean exists() {
        try (ZipFile archive = open()) {
            return archive.getEntry(name) != null;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private ZipFile open() throws IOException {
        return new ZipFile(ARCHIVES.resolve(release + ".zip").toFile());
    }
}
