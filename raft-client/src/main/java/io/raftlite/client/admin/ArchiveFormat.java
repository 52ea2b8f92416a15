package io.raftlite.client.admin;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Writes texts as the files of an archive: a zip, or a tar with gzip. */
enum ArchiveFormat {
    ZIP {
        @Override
        void write(Map<String, String> files, Instant at, OutputStream out) throws IOException {
            ZipOutputStream zip = new ZipOutputStream(out);
            for (Map.Entry<String, String> file : files.entrySet()) {
                ZipEntry entry = new ZipEntry(file.getKey());
                entry.setTime(at.toEpochMilli());
                zip.putNextEntry(entry);
                zip.write(file.getValue().getBytes(StandardCharsets.UTF_8));
                zip.closeEntry();
            }
            zip.finish();
        }
    },
    TAR_GZ {
        @Override
        void write(Map<String, String> files, Instant at, OutputStream out) throws IOException {
            GZIPOutputStream tar = new GZIPOutputStream(out);
            for (Map.Entry<String, String> file : files.entrySet()) {
                byte[] content = file.getValue().getBytes(StandardCharsets.UTF_8);
                tar.write(header(file.getKey(), content.length, at));
                tar.write(content);
                tar.write(new byte[Math.floorMod(-content.length, BLOCK)]);
            }
            // Two empty blocks are the end.
            tar.write(new byte[2 * BLOCK]);
            tar.finish();
        }
    };

    private static final int BLOCK = 512;
    private static final int SUM_AT = 148;

    /** Returns the kind that belongs to the name of a file. */
    static ArchiveFormat of(String fileName) {
        String name = fileName.toLowerCase(Locale.ROOT);
        return name.endsWith(".tar.gz") || name.endsWith(".tgz") ? TAR_GZ : ZIP;
    }

    /**
     * Writes the archive, and leaves the stream open.
     *
     * @param files texts by names, which have at most 100 characters of ASCII
     */
    abstract void write(Map<String, String> files, Instant at, OutputStream out) throws IOException;

    /** Returns the header of a file in the format {@code ustar} of POSIX.1-1988: text in fields at fixed offsets. */
    private static byte[] header(String name, int bytes, Instant at) {
        byte[] header = new byte[BLOCK];
        put(header, 0, name);
        put(header, 100, "0000644\0" + "0000000\0" + "0000000\0");
        put(header, 124, octal(bytes) + octal(at.getEpochSecond()));
        // The checksum counts its own field as spaces.
        put(header, SUM_AT, "        0");
        put(header, 257, "ustar\0" + "00");
        int sum = 0;
        for (byte one : header) {
            sum += one;
        }
        put(header, SUM_AT, String.format(Locale.ROOT, "%06o\0 ", sum));
        return header;
    }

    private static String octal(long number) {
        return String.format(Locale.ROOT, "%011o\0", number);
    }

    private static void put(byte[] header, int at, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(bytes, 0, header, at, Math.min(bytes.length, header.length - at));
    }
}
