package dev.handover.spring.internal.methods;

import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/**
 * Finds the methods of a class that call others on {@code this}, which bypasses the bean's proxy. It reads the class
 * files of the class and its superclasses.
 */
final class SelfInvocations {
    private static final Logger LOG = Loggers.of(SelfInvocations.class);

    /** The callers of each method, by name and descriptor. */
    private final Map<String, Set<String>> callers = new HashMap<>();

    private final Set<String> hidden = new HashSet<>();

    SelfInvocations(Class<?> type) {
        for (Class<?> next = type; next != null && next != Object.class; next = next.getSuperclass()) {
            read(next);
        }
    }

    private void read(Class<?> type) {
        try (InputStream file = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
            if (file != null) { // null for generated classes, and in a native image
                new ClassReader(file).accept(new Methods(), ClassReader.SKIP_DEBUG | ClassReader.EXPAND_FRAMES);
            }
        } catch (IOException | RuntimeException e) { // for example, a class file that is too new for Spring's reader
            LOG.debug("{} is not searched for calls within itself", type, e);
        }
    }

    /**
     * Returns a method that is visible to others and calls the given one within the bean, directly or through private
     * methods.
     *
     * @param protectedAlready methods from which such a call is harmless, by name and descriptor
     * @return the name of the method; null if there is none
     */
    @Nullable
    String entrance(String method, Set<String> protectedAlready) {
        Set<String> seen = new HashSet<>(protectedAlready);
        List<String> open = new ArrayList<>(List.of(method));
        while (!open.isEmpty()) {
            for (String caller : callers.getOrDefault(open.remove(open.size() - 1), Set.of())) {
                if (seen.add(caller)) {
                    if (!hidden.contains(caller)) {
                        return caller.substring(0, caller.indexOf('('));
                    }
                    open.add(caller);
                }
            }
        }
        return null;
    }

    private final class Methods extends ClassVisitor {
        private String owner = "";

        Methods() {
            super(SpringAsmInfo.ASM_VERSION);
        }

        @Override
        public void visit(
                int version,
                int access,
                String name,
                @Nullable String signature,
                @Nullable String superName,
                String @Nullable [] interfaces) {
            owner = name;
        }

        @Override
        public @Nullable MethodVisitor visitMethod(
                int access,
                String name,
                String descriptor,
                @Nullable String signature,
                String @Nullable [] exceptions) {
            String method = name + descriptor;
            if ((access & Opcodes.ACC_PRIVATE) != 0) {
                hidden.add(method);
            }
            if ((access & (Opcodes.ACC_STATIC | Opcodes.ACC_BRIDGE)) != 0) {
                return null;
            }
            return new CallsOnThis(owner, callee -> callers.computeIfAbsent(callee, key -> new TreeSet<>())
                    .add(method));
        }
    }

    /** Returns the name and descriptor of a method. */
    static String key(java.lang.reflect.Method method) {
        return method.getName() + Type.getMethodDescriptor(method);
    }
}
