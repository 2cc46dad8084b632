package dev.handover.spring.internal.guards;

import dev.handover.spring.Guarded;
import io.github.resilience4j.bulkhead.BulkheadRegistry;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.core.Registry;
import io.github.resilience4j.ratelimiter.RateLimiterRegistry;
import io.github.resilience4j.retry.RetryRegistry;
import io.github.resilience4j.timelimiter.TimeLimiterRegistry;
import java.lang.reflect.AnnotatedElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Creates the Resilience4j instances of guards that a registry does not reveal before the first call: those that an
 * annotation names, and those of default properties that equal Resilience4j's own. The settings of a name thus do not
 * depend on which method is called first.
 */
final class DeclaredInstances {
    private final Environment environment;
    private final Set<String> guards = new TreeSet<>();
    private final List<MergedAnnotation<?>> annotations = new ArrayList<>();

    DeclaredInstances(ListableBeanFactory beans, Environment environment) {
        this.environment = environment;
        if (Stream.of(
                        CircuitBreakerRegistry.class,
                        BulkheadRegistry.class,
                        TimeLimiterRegistry.class,
                        RetryRegistry.class,
                        RateLimiterRegistry.class)
                .allMatch(type -> beans.getBeanNamesForType(type, true, false).length == 0)) {
            return;
        }
        for (String bean : beans.getBeanNamesForType(Object.class, true, false)) {
            Class<?> type = beans.getType(bean, false);
            if (type != null && !type.getName().startsWith("org.springframework.")) {
                read(type);
                ReflectionUtils.doWithMethods(
                        ClassUtils.getUserClass(type), this::read, ReflectionUtils.USER_DECLARED_METHODS);
            }
        }
    }

    private void read(AnnotatedElement element) {
        for (MergedAnnotation<?> found :
                MergedAnnotations.from(element, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)) {
            if (found.getType() == Guarded.class && !text(found, "value").isEmpty()) {
                guards.add(text(found, "value"));
            } else if (found.getType().getName().startsWith("io.github.resilience4j.")) {
                annotations.add(found);
            }
        }
    }

    private String text(MergedAnnotation<?> annotation, String attribute) {
        return environment.resolvePlaceholders(
                annotation.getValue(attribute).map(String::valueOf).orElse(""));
    }

    /** Creates an instance in a registry. */
    interface Creation<R, C> {
        void create(R registry, String name, C config);
    }

    /** Creates the instances of a layer, which is named as in Resilience4j's properties. Returns the registry. */
    <C, R extends Registry<?, C>> @Nullable R in(@Nullable R registry, String layer, Creation<R, C> creation) {
        if (registry == null) {
            return null;
        }
        Map<String, String> configurations = new TreeMap<>();
        if (!(registry instanceof RateLimiterRegistry)
                && Binder.get(environment)
                        .bind("resilience4j." + layer + ".configs.default", Bindable.mapOf(String.class, Object.class))
                        .isBound()) {
            guards.forEach(name -> configurations.put(name, name));
        }
        for (MergedAnnotation<?> annotation : annotations) {
            String name = text(annotation, "name");
            if (guards.contains(name)
                    && annotation.getType().getSimpleName().equalsIgnoreCase(layer)
                    && !text(annotation, "type").equals("THREADPOOL")) {
                String configuration = text(annotation, "configuration");
                if (configuration.isEmpty()) {
                    configurations.putIfAbsent(name, name);
                } else {
                    configurations.put(name, configuration);
                }
            }
        }
        configurations.forEach((name, key) ->
                creation.create(registry, name, registry.getConfiguration(key).orElseGet(registry::getDefaultConfig)));
        return registry;
    }
}
