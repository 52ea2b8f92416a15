package io.raftlite.endtoend;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.FieldVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;

/** Resolves all references of a jar against a class path. The JVM resolves each one only when its line runs. */
final class Linker implements AutoCloseable {
    // Tags of the constant pool: JVM specification, §4.4 "The Constant Pool".
    private static final int CLASS = 7;
    private static final int FIELD = 9;
    private static final int INTERFACE_METHOD = 11;

    private final URLClassLoader classPath;
    private final Map<String, Optional<Map<String, Integer>>> membersByClass = new HashMap<>();

    Linker(List<Path> jars) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path jar : jars) {
            urls.add(jar.toUri().toURL());
        }
        classPath = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /** Returns a line for each missing class, field or method, and for each abstract method that is not implemented. */
    Set<String> unresolved(Path jar) throws IOException {
        Set<String> lines = new TreeSet<>();
        try (ZipFile files = new ZipFile(jar.toFile())) {
            for (ZipEntry file : Collections.list(files.entries())) {
                if (file.getName().endsWith(".class") && !file.getName().endsWith("-info.class")) {
                    ClassReader user = new ClassReader(files.getInputStream(file));
                    missing(user).forEach(missing -> lines.add(user.getClassName() + " needs " + missing));
                }
            }
        }
        return lines;
    }

    private List<String> missing(ClassReader user) {
        List<String> missing = new ArrayList<>();
        char[] buffer = new char[user.getMaxStringLength()];
        for (int i = 1; i < user.getItemCount(); i++) {
            int item = user.getItem(i);
            int tag = item == 0 ? 0 : user.readByte(item - 1);
            if (tag == CLASS) {
                String type = user.readUTF8(item, buffer);
                if (isChecked(type) && members(type).isEmpty()) {
                    missing.add(type);
                }
            } else if (tag >= FIELD && tag <= INTERFACE_METHOD) {
                String type = user.readClass(item, buffer);
                int nameAndType = user.getItem(user.readUnsignedShort(item + 2));
                String member = user.readUTF8(nameAndType, buffer) + ":" + user.readUTF8(nameAndType + 2, buffer);
                if (isChecked(type) && lacks(type, member, user.getClassName())) {
                    missing.add(type + "." + member);
                }
            }
        }
        if (!Modifier.isAbstract(user.getAccess())) {
            members(user.getClassName()).orElseThrow().forEach((member, access) -> {
                if (Modifier.isAbstract(access)) {
                    missing.add("to implement " + member);
                }
            });
        }
        return missing;
    }

    private static boolean isChecked(String type) {
        return !type.startsWith("[") && !type.startsWith("java/");
    }

    /** Returns false for a missing class, which is reported once instead of for each member. */
    boolean lacks(String type, String member, String user) {
        if (members(type).isEmpty()) {
            return false;
        }
        Integer access = members(type).orElseThrow().get(member);
        return access == null
                || !(Modifier.isPublic(access)
                        || Modifier.isProtected(access)
                        || packageOf(type).equals(packageOf(user)));
    }

    private static String packageOf(String type) {
        return type.substring(0, type.lastIndexOf('/') + 1);
    }

    /** Returns the modifiers of all declared and inherited members; empty if the class is missing. */
    private Optional<Map<String, Integer>> members(String type) {
        if (!membersByClass.containsKey(type)) {
            try (InputStream file = classPath.getResourceAsStream(type + ".class")) {
                membersByClass.put(type, file == null ? Optional.empty() : Optional.of(read(new ClassReader(file))));
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }
        return membersByClass.get(type);
    }

    private Map<String, Integer> read(ClassReader type) {
        Map<String, Integer> members = new HashMap<>();
        List<String> parents = new ArrayList<>(List.of(type.getInterfaces()));
        Optional.ofNullable(type.getSuperName()).ifPresent(parents::add);
        for (String parent : parents) {
            members(parent)
                    .orElse(Map.of())
                    .forEach((member, access) -> members.merge(
                            member, access, (first, second) -> Modifier.isAbstract(second) ? first : second));
        }
        members.keySet().removeIf(member -> member.startsWith("<init>"));
        type.accept(
                new ClassVisitor(Opcodes.ASM9) {
                    @Override
                    public FieldVisitor visitField(
                            int access, String name, String descriptor, String signature, Object value) {
                        members.put(name + ":" + descriptor, access);
                        return null;
                    }

                    @Override
                    public MethodVisitor visitMethod(
                            int access, String name, String descriptor, String signature, String[] thrown) {
                        members.put(name + ":" + descriptor, access);
                        return null;
                    }
                },
                ClassReader.SKIP_CODE);
        return members;
    }

    @Override
    public void close() throws IOException {
        classPath.close();
    }
}
