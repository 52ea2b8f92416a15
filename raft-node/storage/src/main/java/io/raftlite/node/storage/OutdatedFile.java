package io.raftlite.node.storage;

import io.raftlite.EntryId;
import io.raftlite.Outdated;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/** The file with the proof that a directory is {@link Outdated}. It is apart from identity and log, so release 1.5 ignores it. */
final class OutdatedFile {
    static final String NAME = "outdated";
    static final String TEMPORARY = "outdated.tmp";

    private static final int MAX_BYTES = 256;
    private static final Pattern LINE = Pattern.compile(
            "((REMOVED|BARRED|SUPERSEDED) index=(\\d{1,16}) term=(\\d{1,16}) recoveries=(\\d{1,16})) crc32c=(\\w+)\\s*");

    private OutdatedFile() {}

    static Optional<Outdated> read(Disk disk) throws IOException {
        if (!disk.list().contains(NAME)) {
            return Optional.empty();
        }
        try (Disk.File file = disk.open(NAME)) {
            ByteBuffer bytes = file.read(0, Math.min(MAX_BYTES, file.sizeBytes()));
            Matcher line = LINE.matcher(StandardCharsets.UTF_8.decode(bytes));
            if (!line.matches() || !line.group(6).equals(checksum(line.group(1)))) {
                throw new DamagedDataException("its file '" + NAME + "' is damaged");
            }
            EntryId at = new EntryId(Long.parseLong(line.group(3)), Long.parseLong(line.group(4)));
            return Optional.of(new Outdated(Outdated.Cause.valueOf(line.group(2)), at, Long.parseLong(line.group(5))));
        }
    }

    /** Replaces or deletes the file atomically. */
    static void write(Disk disk, Optional<Outdated> proof) throws IOException {
        if (proof.isPresent()) {
            DataDirectory.replace(disk, TEMPORARY, NAME, encode(proof.get()));
        } else {
            disk.delete(NAME);
        }
        disk.fsyncDirectory();
    }

    private static String encode(Outdated proof) {
        String text = proof.cause() + " index=" + proof.at().index() + " term="
                + proof.at().term() + " recoveries=" + proof.recoveries();
        return text + " crc32c=" + checksum(text) + "\n";
    }

    private static String checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(crc.getValue());
    }
}
