package dev.handover.spring.internal.bluegreen;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Asks the health group {@code readiness}. It uses reflection, because Spring Boot 3 and 4 have different types. */
public final class ReadinessGroup {
    private static final String NAME = "readiness";
    private static final List<String> PACKAGES =
            List.of("org.springframework.boot.health.actuate.endpoint.", "org.springframework.boot.actuate.health.");
    private static final List<String> TYPES = List.of(
            "HealthEndpoint",
            "HealthEndpointGroups",
            "HealthEndpointGroup",
            "HttpCodeStatusMapper",
            "HealthDescriptor",
            "HealthComponent");

    private final BeanFactory beans;
    private final @Nullable Class<?> endpointType = type("HealthEndpoint");
    private final @Nullable Class<?> groupsType = type("HealthEndpointGroups");

    public ReadinessGroup(BeanFactory beans) {
        this.beans = beans;
    }

    public static void register(RuntimeHints hints) {
        TYPES.stream().map(ReadinessGroup::type).filter(Objects::nonNull).forEach(type -> hints.reflection()
                .registerType(type, MemberCategory.INVOKE_PUBLIC_METHODS));
    }

    private static @Nullable Class<?> type(String name) {
        ClassLoader loader = ReadinessGroup.class.getClassLoader();
        for (String prefix : PACKAGES) {
            if (ClassUtils.isPresent(prefix + name, loader)) {
                return ClassUtils.resolveClassName(prefix + name, loader);
            }
        }
        return null;
    }

    /** Returns why a readiness probe would fail; empty also if there is no such group. Blocks while indicators run. */
    public Optional<String> problem() {
        Call group = bean(groupsType).then("get", NAME);
        Object status = group.value == null
                ? null
                : bean(endpointType)
                        .then("healthForPath", (Object) new String[] {NAME})
                        .then("getStatus")
                        .value;
        return status != null
                        && group.then("getHttpCodeStatusMapper").then("getStatusCode", status).value
                                instanceof Integer code
                        && code >= 400
                ? Optional.of("the health group readiness is " + status + "; see health/readiness")
                : Optional.empty();
    }

    private Call bean(@Nullable Class<?> type) {
        return type == null
                ? new Call(Object.class, null)
                : new Call(type, beans.getBeanProvider(type).getIfUnique());
    }

    /** A result with its declared type, because its class may not be public. */
    private record Call(Class<?> type, @Nullable Object value) {
        Call then(String name, Object... arguments) {
            if (value == null) {
                return this;
            }
            Method method = ClassUtils.getMethod(
                    type, name, Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new));
            return new Call(method.getReturnType(), ReflectionUtils.invokeMethod(method, value, arguments));
        }
    }
}
