package io.raftlite.sim.jvm;

import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/** Rewrites a method, so that its {@code synchronized} blocks, and the method itself, take monitors of {@link SimThreads}. */
final class SimulatedMonitors extends MethodVisitor {
    private static final String JDK = Type.getInternalName(SimJdk.class);

    private final String className;
    private final boolean isSynchronized;
    private final boolean isStatic;
    private final Label body = new Label();

    SimulatedMonitors(MethodVisitor out, String className, int access) {
        super(Opcodes.ASM9, out);
        this.className = className;
        this.isSynchronized = (access & Opcodes.ACC_SYNCHRONIZED) != 0;
        this.isStatic = (access & Opcodes.ACC_STATIC) != 0;
    }

    @Override
    public void visitCode() {
        super.visitCode();
        if (isSynchronized) {
            if (isStatic) {
                super.visitLdcInsn(Type.getObjectType(className));
            } else {
                super.visitVarInsn(Opcodes.ALOAD, 0);
            }
            enter();
            super.visitLabel(body);
        }
    }

    /** Drops the handler that repeats a failed release: the JIT compiler refuses a method with a call in it. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    public void visitTryCatchBlock(Label start, Label end, Label handler, String type) {
        if (start != handler) {
            super.visitTryCatchBlock(start, end, handler, type);
        }
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode == Opcodes.MONITORENTER) {
            enter();
        } else if (opcode == Opcodes.MONITOREXIT) {
            super.visitInsn(Opcodes.POP);
            exit();
        } else {
            if (isSynchronized && opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN) {
                exit();
            }
            super.visitInsn(opcode);
        }
    }

    @Override
    public void visitMaxs(int stack, int locals) {
        if (isSynchronized) {
            Label handler = new Label();
            super.visitTryCatchBlock(body, handler, handler, null);
            super.visitLabel(handler);
            super.visitFrame(Opcodes.F_FULL, 0, new Object[0], 1, new Object[] {"java/lang/Throwable"});
            exit();
            super.visitInsn(Opcodes.ATHROW);
        }
        super.visitMaxs(Math.max(stack, 1), locals);
    }

    private void enter() {
        super.visitMethodInsn(Opcodes.INVOKESTATIC, JDK, "enterMonitor", "(Ljava/lang/Object;)V", false);
    }

    private void exit() {
        super.visitMethodInsn(Opcodes.INVOKESTATIC, JDK, "exitMonitor", "()V", false);
    }
}
