package dev.handover.spring.internal.methods;

import dev.handover.guard.internal.RegistryInternals;
import dev.handover.logging.internal.Loggers;
import dev.handover.spring.Guarded;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Collects the {@link Guarded} methods at the start, and reports what will not work as written. Not thread-safe. */
final class GuardedMethods {
    private static final Logger LOG = Loggers.of(GuardBeans.class);

    private final Map<String, Set<Protection.On>> byGuard = new TreeMap<>();

    /** Replaces the placeholders in an attribute of the annotation, or refuses the start. */
    static String resolve(BeanFactory beans, String written, Protection.On method, String bean) {
        try {
            return GuardBeans.resolve(beans, written);
        } catch (IllegalArgumentException e) {
            RuntimeException refusal = UnprotectedMethods.refusal(
                    method,
                    bean,
                    "'" + written + "' has no value",
                    "Set that property, or give a default as in ${key:name}.");
            refusal.addSuppressed(e);
            throw refusal;
        }
    }

    void add(BeanFactory beans, Protection.On method, String bean) {
        RegistryInternals.checkVersion(); // the guard may be built only at its first call
        String name = resolve(beans, method.name(), method, bean);
        byGuard.computeIfAbsent(name, any -> new LinkedHashSet<>()).add(method);
        if (name.startsWith("#") || name.startsWith("@") || name.contains("#{")) {
            LOG.warn(
                    "{} is {}, but SpEL is not evaluated, so all its calls share one guard with this literal name. Use"
                            + " a fixed name or a placeholder, or choose the guard with GuardRegistry.find",
                    method.label(),
                    method.rule());
        }
    }

    void report(GuardBeans known) {
        known.warnOfUnused(byGuard.keySet());
        known.reportUndeclared(byGuard.keySet());
        byGuard.forEach((name, methods) -> {
            List<String> once = methods.stream()
                    .filter(method -> !isIdempotent(method))
                    .map(Protection.On::label)
                    .toList();
            if (!once.isEmpty() && known.retriesOnlyIdempotent(name)) {
                String message = "The retry of guard '{}' does not apply to {}. If a method may be carried out twice,"
                        + " write @Guarded(value = \"{}\", idempotent = true)";
                if (once.size() == methods.size()) {
                    LOG.warn(message, name, once, name);
                } else { // other methods use the retry, so this is probably intended
                    LOG.info(message, name, once, name);
                }
            }
        });
    }

    private static boolean isIdempotent(Protection.On method) {
        Guarded rule = AnnotatedElementUtils.findMergedAnnotation(method.method(), Guarded.class);
        return rule != null && rule.idempotent();
    }
}
