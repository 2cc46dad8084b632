package dev.handover.spring.internal.security;

import dev.handover.spring.internal.properties.InvalidPropertyException;
import dev.handover.spring.internal.properties.OperatorProperties;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Calls Spring Boot's {@code EndpointRequest.to}, which knows the port and path of an endpoint. Spring Boot 3.5 and 4
 * have that class in different packages.
 */
final class EndpointMatchers implements RuntimeHintsRegistrar {
    static final List<String> SERVLET = names("servlet");
    static final List<String> REACTIVE = names("reactive");

    private static List<String> names(String stack) {
        return List.of(
                "org.springframework.boot.security.autoconfigure.actuate.web." + stack + ".EndpointRequest",
                "org.springframework.boot.actuate.autoconfigure.security." + stack + ".EndpointRequest");
    }

    /** Returns the matcher for an endpoint and all paths below it. */
    static <M> M of(List<String> classes, Class<M> type, String endpoint) {
        ClassLoader loader = type.getClassLoader();
        String present = classes.stream()
                .filter(name -> ClassUtils.isPresent(name, loader))
                .findFirst()
                .orElseThrow(() -> new InvalidPropertyException(
                        OperatorProperties.ROLE,
                        "the operators' login needs Spring Boot's module for Spring Security",
                        "Add spring-boot-starter-security."));
        Method to = ClassUtils.getMethod(ClassUtils.resolveClassName(present, loader), "to", String[].class);
        Object endpoints = new String[] {endpoint};
        return type.cast(Objects.requireNonNull(ReflectionUtils.invokeMethod(to, null, endpoints)));
    }

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
        for (List<String> classes : List.of(SERVLET, REACTIVE)) {
            classes.forEach(name ->
                    hints.reflection().registerTypeIfPresent(loader, name, MemberCategory.INVOKE_PUBLIC_METHODS));
        }
    }
}
