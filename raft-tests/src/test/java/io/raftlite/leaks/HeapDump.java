package io.raftlite.leaks;

import static java.util.Objects.requireNonNull;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The objects of this JVM and their references, read from a dump in the format HPROF with ids of 8 bytes. */
final class HeapDump {
    private static final int HEADER_BYTES = 31;
    private static final int ID_BYTES = 8;
    private static final int SERIAL_BYTES = 4;

    private static final int STRING = 0x01;
    private static final int LOAD_CLASS = 0x02;
    private static final int HEAP_SEGMENT = 0x1c;
    private static final int CLASS = 0x20;
    private static final int INSTANCE = 0x21;
    private static final int OBJECT_ARRAY = 0x22;
    private static final int PRIMITIVE_ARRAY = 0x23;

    /** For the tag of each kind of root, the bytes after its id. */
    private static final Map<Integer, Integer> ROOT_BYTES =
            Map.of(0xff, 0, 1, 8, 2, 8, 3, 8, 4, 4, 5, 0, 6, 4, 7, 0, 8, 8);

    private static final int REFERENCE = 2;

    /** The size of a value, by the code of its type. */
    private static final int[] VALUE_BYTES = {0, 0, ID_BYTES, 0, 1, 2, 4, 8, 1, 2, 4, 8};

    /** @param field the name of the declaring class, a dot, and the field's name; empty for an element of an array */
    record Reference(String field, long target) {}

    private record Field(String name, int type) {}

    private record Layout(long parent, List<Field> fields) {}

    private final ByteBuffer bytes;
    private final Map<Long, String> strings = new HashMap<>();
    private final Map<Long, String> classNames = new HashMap<>();
    private final Map<Long, Layout> layouts = new HashMap<>();
    private final Map<Long, Integer> positions = new HashMap<>();
    private final List<Reference> statics = new ArrayList<>();
    private final List<Reference> otherRoots = new ArrayList<>();

    private HeapDump(ByteBuffer bytes) {
        this.bytes = bytes.position(HEADER_BYTES);
        while (bytes.hasRemaining()) {
            int tag = bytes.get();
            int length = skip(Integer.BYTES).getInt();
            int end = bytes.position() + length;
            if (tag == STRING) {
                strings.put(
                        bytes.getLong(),
                        new String(
                                bytes.array(),
                                bytes.arrayOffset() + bytes.position(),
                                length - ID_BYTES,
                                StandardCharsets.UTF_8));
            } else if (tag == LOAD_CLASS) {
                long id = skip(SERIAL_BYTES).getLong();
                skip(SERIAL_BYTES);
                classNames.put(id, readName().replace('/', '.'));
            }
            while (tag == HEAP_SEGMENT && bytes.position() < end) {
                readHeapRecord();
            }
            bytes.position(end);
        }
    }

    static HeapDump take(Path directory) throws IOException {
        Path file = directory.resolve("heap.hprof");
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class).dumpHeap(file.toString(), true);
        try {
            return new HeapDump(ByteBuffer.wrap(Files.readAllBytes(file)));
        } finally {
            Files.delete(file);
        }
    }

    List<Reference> statics() {
        return statics;
    }

    /** Returns the threads, their local variables, and what the JVM holds itself. */
    List<Reference> otherRoots() {
        return otherRoots;
    }

    /** Returns false for null and for classes. */
    boolean isObject(long id) {
        return positions.containsKey(id);
    }

    String className(long id) {
        return switch (seek(id)) {
            case INSTANCE -> requireNonNull(classNames.get(bytes.getLong()));
            case OBJECT_ARRAY ->
                requireNonNull(classNames.get(skip(Integer.BYTES).getLong()));
            default -> "primitive array";
        };
    }

    List<Reference> references(long id) {
        List<Reference> references = new ArrayList<>();
        int tag = seek(id);
        if (tag == INSTANCE) {
            Layout own = layouts.get(bytes.getLong());
            skip(Integer.BYTES);
            for (Layout layout = own; layout != null; layout = layouts.get(layout.parent)) {
                layout.fields.forEach(field -> readValue(field, references));
            }
        } else if (tag == OBJECT_ARRAY) {
            int length = bytes.getInt();
            skip(ID_BYTES);
            for (int i = 0; i < length; i++) {
                references.add(new Reference("", bytes.getLong()));
            }
        }
        return references;
    }

    /** Moves behind the part that the records of all objects share, and returns the tag. */
    private int seek(long id) {
        int tag = bytes.position(requireNonNull(positions.get(id))).get();
        skip(ID_BYTES + SERIAL_BYTES);
        return tag;
    }

    private void readHeapRecord() {
        int start = bytes.position();
        int tag = Byte.toUnsignedInt(bytes.get());
        long id = bytes.getLong();
        switch (tag) {
            case CLASS -> readClass(id);
            case INSTANCE -> skip(skip(SERIAL_BYTES + ID_BYTES).getInt());
            case OBJECT_ARRAY -> skip((skip(SERIAL_BYTES).getInt() + 1) * ID_BYTES);
            case PRIMITIVE_ARRAY -> skip(skip(SERIAL_BYTES).getInt() * VALUE_BYTES[bytes.get()]);
            default -> {
                skip(requireNonNull(ROOT_BYTES.get(tag), "an unknown record in the heap dump"));
                otherRoots.add(new Reference("a thread or the JVM", id));
            }
        }
        if (tag >= INSTANCE && tag <= PRIMITIVE_ARRAY) {
            positions.put(id, start);
        }
    }

    private void readClass(long id) {
        Layout layout = new Layout(skip(SERIAL_BYTES).getLong(), new ArrayList<>());
        // Five ids such as the loader's, the size of an instance, and a constant pool that HotSpot leaves empty.
        skip(5 * ID_BYTES + Integer.BYTES + Short.BYTES);
        for (int left = bytes.getChar(); left > 0; left--) {
            readValue(readField(id), statics);
        }
        for (int left = bytes.getChar(); left > 0; left--) {
            layout.fields.add(readField(id));
        }
        layouts.put(id, layout);
    }

    private Field readField(long classId) {
        return new Field(classNames.get(classId) + "." + readName(), bytes.get());
    }

    private String readName() {
        return strings.getOrDefault(bytes.getLong(), "?");
    }

    private void readValue(Field field, List<Reference> references) {
        if (field.type == REFERENCE) {
            references.add(new Reference(field.name, bytes.getLong()));
        } else {
            skip(VALUE_BYTES[field.type]);
        }
    }

    private ByteBuffer skip(int count) {
        return bytes.position(bytes.position() + count);
    }
}
