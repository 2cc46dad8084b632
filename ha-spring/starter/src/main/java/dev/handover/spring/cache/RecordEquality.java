package dev.handover.spring.cache;

import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.util.ClassUtils;

/**
 * Recognizes records that declare no {@code equals}, so that the language defines it. Reflection cannot do that,
 * because the compiler adds a method. That method links to {@code ObjectMethods}, which no source code can do.
 */
final class RecordEquality extends ClassVisitor {
    private static final Logger LOG = Loggers.of(RecordEquality.class);

    private boolean isImplicit;

    private RecordEquality() {
        super(SpringAsmInfo.ASM_VERSION);
    }

    /** Returns false in any doubt. The record's {@code equals} is then called. */
    static boolean isImplicit(Class<?> type) {
        RecordEquality visitor = new RecordEquality();
        try (InputStream file = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
            new ClassReader(file).accept(visitor, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            return visitor.isImplicit;
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("The class file of {} cannot be read", type.getName(), e);
            return false;
        }
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String generic, String @Nullable [] thrown) {
        if (!name.equals("equals") || !descriptor.equals("(Ljava/lang/Object;)Z")) {
            return null;
        }
        return new MethodVisitor(api) {
            @Override
            public void visitInvokeDynamicInsn(String called, String with, Handle bootstrap, Object... arguments) {
                isImplicit |= bootstrap.getOwner().equals("java/lang/runtime/ObjectMethods");
            }
        };
    }
}
