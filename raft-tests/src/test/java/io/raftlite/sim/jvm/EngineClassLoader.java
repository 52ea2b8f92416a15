package io.raftlite.sim.jvm;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Loads its own copy of all our classes. In those of the node, the transport and the client, it redirects the calls for clocks, random
 * numbers, threads, waits and files to {@link SimJdk} and {@link SimFiles}, those for ports and connections to {@link
 * SimWiring}, and monitors to {@link SimThreads}. Everything else runs as it is shipped, so the production code needs no
 * parameters that only a simulation would use. {@link Redirects} has the tables.
 *
 * <p>To measure with JaCoCo which branches a simulation takes, instrument the classes offline, because this loader
 * rewrites them.
 */
public final class EngineClassLoader extends ClassLoader {
    private static final String OURS = "io.raftlite.";
    private static final String FILES = "java/nio/file/Files";

    private static final Pattern SHIPPED = Pattern.compile("io\\.raftlite\\.(node|http|common|protocol|client)\\.");

    /** The parts of the simulator that lie in the packages of the node and of the transport. */
    private static final Pattern SIMULATOR =
            Pattern.compile(".*\\.(MemoryVolume|MemoryDisk|MemoryChannel|Simulated\\w+|NodeInternals)(\\$.*)?");

    private final Map<String, byte[]> replaced;
    private final Redirects redirects;
    private final Set<String> usedSubstitutes = new HashSet<>();

    /** @param replaced classes to load instead of the compiled ones, by name */
    public EngineClassLoader(Map<String, byte[]> replaced) {
        this(replaced, Redirects.OF_NODES);
    }

    EngineClassLoader(Map<String, byte[]> replaced, Redirects redirects) {
        super(EngineClassLoader.class.getClassLoader());
        this.replaced = replaced;
        this.redirects = redirects;
    }

    private static String file(String name) {
        return name.replace('.', '/') + ".class";
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(OURS)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : define(name);
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        byte[] bytes = replaced.containsKey(name) ? replaced.get(name) : read(name);
        if (SHIPPED.matcher(name).lookingAt() && !SIMULATOR.matcher(name).matches()) {
            bytes = redirect(bytes);
        }
        return defineClass(name, bytes, 0, bytes.length);
    }

    /** Returns a class file with its calls redirected. */
    byte[] redirect(byte[] shipped) {
        ClassWriter out = new ClassWriter(0);
        new ClassReader(shipped).accept(new RedirectedClass(out), 0);
        return out.toByteArray();
    }

    /** Returns the name and descriptor of each substitute that has replaced a call so far. */
    Set<String> usedSubstitutes() {
        return usedSubstitutes;
    }

    private byte[] read(String name) throws ClassNotFoundException {
        try (InputStream in = getParent().getResourceAsStream(file(name))) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            return in.readAllBytes();
        } catch (IOException unreadable) {
            throw new ClassNotFoundException(name, unreadable);
        }
    }

    /** Returns the substitute of a method; null if it has none. */
    private Handle substitute(boolean isStatic, String owner, String name, String descriptor) {
        if (owner.equals(FILES)) {
            return new Handle(Opcodes.H_INVOKESTATIC, Type.getInternalName(SimFiles.class), name, descriptor, false);
        }
        String receiver = owner.endsWith("Thread") ? "java/lang/Thread" : owner;
        String flat = isStatic ? descriptor : "(L" + receiver + ";" + descriptor.substring(1);
        String type = isStatic && !redirects.withStatics().contains(owner)
                ? null
                : redirects.substitutes().get(name + flat);
        if (type == null) {
            return null;
        }
        usedSubstitutes.add(name + flat);
        return new Handle(Opcodes.H_INVOKESTATIC, type, name, flat, false);
    }

    private final class RedirectedClass extends ClassVisitor {
        private String className;

        private RedirectedClass(ClassVisitor out) {
            super(Opcodes.ASM9, out);
        }

        @Override
        public void visit(int version, int access, String name, String signature, String parent, String[] interfaces) {
            className = name;
            boolean isInterface = (access & Opcodes.ACC_INTERFACE) != 0;
            String extended = isInterface ? parent : redirects.subclasses().getOrDefault(parent, parent);
            super.visit(version, access, name, signature, extended, interfaces);
        }

        @Override
        public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] exceptions) {
            MethodVisitor out =
                    super.visitMethod(access & ~Opcodes.ACC_SYNCHRONIZED, name, type, signature, exceptions);
            return new RedirectedMethod(new SimulatedMonitors(out, className, access), className);
        }
    }

    private final class RedirectedMethod extends MethodVisitor {
        private final String className;

        /** Whether the next instruction duplicates an object that a factory creates instead. */
        private boolean skipsDuplicate;

        private RedirectedMethod(MethodVisitor out, String className) {
            super(Opcodes.ASM9, out);
            this.className = className;
        }

        private boolean hasFactory(String type) {
            return redirects.factories().containsKey(type) && !type.equals(className);
        }

        @Override
        public void visitInsn(int opcode) {
            if (!skipsDuplicate) {
                super.visitInsn(opcode);
            }
            skipsDuplicate = false;
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            skipsDuplicate = opcode == Opcodes.NEW && hasFactory(type);
            if (!skipsDuplicate) {
                super.visitTypeInsn(
                        opcode, opcode == Opcodes.NEW ? redirects.subclasses().getOrDefault(type, type) : type);
            }
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (name.equals("<init>") && hasFactory(owner)) {
                String returning = descriptor.replace(")V", ")L" + owner + ";");
                super.visitMethodInsn(
                        Opcodes.INVOKESTATIC, redirects.factories().get(owner), "create", returning, false);
                return;
            }
            if (opcode == Opcodes.INVOKESPECIAL) {
                String created = name.equals("<init>") ? redirects.subclasses().getOrDefault(owner, owner) : owner;
                super.visitMethodInsn(opcode, created, name, descriptor, isInterface);
                return;
            }
            Handle other = substitute(opcode == Opcodes.INVOKESTATIC, owner, name, descriptor);
            if (other == null) {
                super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
            } else {
                super.visitMethodInsn(Opcodes.INVOKESTATIC, other.getOwner(), name, other.getDesc(), false);
            }
        }

        /** Redirects method references, such as {@code System::nanoTime}. */
        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            Object[] redirected = Arrays.stream(arguments)
                    .map(argument -> argument instanceof Handle method ? redirect(method) : argument)
                    .toArray();
            super.visitInvokeDynamicInsn(name, descriptor, bootstrap, redirected);
        }

        private Handle redirect(Handle method) {
            boolean isStatic = method.getTag() == Opcodes.H_INVOKESTATIC;
            Handle other = isStatic || method.getTag() == Opcodes.H_INVOKEVIRTUAL
                    ? substitute(isStatic, method.getOwner(), method.getName(), method.getDesc())
                    : null;
            return other == null ? method : other;
        }
    }
}
