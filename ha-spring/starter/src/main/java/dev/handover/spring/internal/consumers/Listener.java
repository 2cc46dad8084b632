package dev.handover.spring.internal.consumers;

import dev.handover.spring.LeaderOnly;
import dev.handover.spring.internal.properties.BlueGreenProperties;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The application's code behind one container.
 *
 * @param id that of the endpoint, or the name of the container's bean
 * @param methods those that the container calls, as far as they are known
 */
record Listener(String id, List<Method> methods) {
    static final String EXEMPT = BlueGreenProperties.PREFIX + "exempt-listeners";

    /** Spring numbers listeners without an id. Retry topics add a suffix. */
    private static final Pattern GENERATED = Pattern.compile("org\\.springframework\\..*#\\d+(.*)");

    /** A session gets no proxy, because applications cast it to their provider's class. */
    private static final List<String> UNOBSERVED_TYPES =
            List.of("jakarta.jms.Session", "org.springframework.kafka.support.ShareAcknowledgment");

    static Listener ofMethod(String id, @Nullable Object bean, @Nullable Method method) {
        return new Listener(
                id,
                bean == null || method == null
                        ? List.of()
                        : List.of(AopUtils.getMostSpecificMethod(method, AopProxyUtils.ultimateTargetClass(bean))));
    }

    static Listener ofClass(String id, @Nullable Object bean, ReflectionUtils.MethodFilter handlers) {
        return new Listener(
                id,
                bean == null
                        ? List.of()
                        : MethodIntrospector.selectMethods(AopProxyUtils.ultimateTargetClass(bean), handlers).stream()
                                .sorted(Comparator.comparing(Method::toString))
                                .toList());
    }

    static String label(Method method) {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName();
    }

    /** Returns a name that stays the same when a release adds other listeners. */
    String name() {
        Matcher generated = GENERATED.matcher(id);
        if (methods.isEmpty() || !generated.matches()) {
            return id;
        }
        Method first = methods.get(0);
        return (methods.size() == 1 ? label(first) : first.getDeclaringClass().getSimpleName()) + generated.group(1);
    }

    /** Returns whether a method gets an object that can reject a message, and whose calls Handover does not see. */
    boolean canRejectUnobserved() {
        return methods.stream()
                .flatMap(method -> Stream.of(method.getParameterTypes()))
                .anyMatch(type -> UNOBSERVED_TYPES.contains(type.getName()));
    }

    /** Returns the name of the leadership that the container follows; null if there is none, or no single one. */
    @Nullable
    String leadership() {
        List<LeaderOnly> rules = methods.stream()
                .map(method -> AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class))
                .filter(Objects::nonNull)
                .toList();
        boolean isSingle = rules.stream().map(LeaderOnly::value).distinct().count() == 1;
        return isSingle && rules.stream().noneMatch(LeaderOnly::perPartition)
                ? rules.get(0).value()
                : null;
    }
}
