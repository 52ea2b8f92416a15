package io.raftlite.typed;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;

/** Finds out where the {@code toString()} of a class comes from. In doubt, the program has written it. */
final class ToStringMethods {
    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int NAME_AND_TYPE = 12;
    private static final int INVOKE_DYNAMIC = 18;

    /** Each of a thousand groups has its own machine, so a class file is read only once. */
    private static final ClassValue<Boolean> IS_GENERATED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try (InputStream file =
                    type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
                return file != null && linksToString(new DataInputStream(new BufferedInputStream(file)));
            } catch (IOException unreadable) {
                return false;
            }
        }
    };

    private ToStringMethods() {}

    /** Returns whether a type is a concrete class that has only the method of {@code Object}. */
    static boolean isInheritedFromObject(Class<?> type) {
        try {
            return type.getMethod("toString").getDeclaringClass() == Object.class
                    && (type.isArray() || !Modifier.isAbstract(type.getModifiers()));
        } catch (NoSuchMethodException ofInterface) {
            return false;
        }
    }

    /**
     * Returns whether the compiler has generated the method of a record. Reflection cannot tell it from a written method that is final.
     * But only the generated method is an {@code invokedynamic} with the name {@code toString}.
     */
    static boolean isGenerated(Class<?> record) {
        return IS_GENERATED.get(record);
    }

    /** Searches a class file for that instruction's constant. JVM specification §4.4 "The Constant Pool". */
    private static boolean linksToString(DataInputStream in) throws IOException {
        long unusedMagicAndVersion = in.readLong();
        String[] texts = new String[in.readUnsignedShort()];
        int[] names = new int[texts.length];
        List<Integer> calls = new ArrayList<>();
        for (int i = 1; i < texts.length; i++) {
            int tag = in.readUnsignedByte();
            switch (tag) {
                case UTF8 -> texts[i] = in.readUTF();
                case NAME_AND_TYPE -> names[i] = in.readInt() >>> 16;
                case INVOKE_DYNAMIC -> calls.add(in.readInt() & 0xFFFF);
                case LONG, DOUBLE -> {
                    // These take two indexes.
                    in.skipNBytes(8);
                    i++;
                }
                case 7, 8, 16 -> in.skipNBytes(2);
                case 15 -> in.skipNBytes(3);
                case 3, 4, 9, 10, 11, 17 -> in.skipNBytes(4);
                default -> throw new IOException("a constant has the unknown tag " + tag);
            }
        }
        return calls.stream().anyMatch(call -> "toString".equals(texts[names[call]]));
    }
}
