package dev.handover.guard;

import dev.handover.logging.internal.Loggers;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Recognizes the exception of an HTTP client for a status such as 404, with which a healthy service answers a wrong
 * request. This module depends on no HTTP client, so it reads the status through the accessors that they have.
 */
final class ClientErrors {
    private static final Logger LOG = Loggers.of(ClientErrors.class);
    static final int MAX_CAUSES = 5;
    private static final int REQUEST_TIMEOUT = 408;
    private static final int TOO_MANY_REQUESTS = 429;

    /** The calls that lead from an exception to its status; empty if it has none. */
    private static final ClassValue<List<Method>> ACCESSORS = new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
            return getters(type, Set.of("getStatusCode", "statusCode", "status"))
                    .flatMap(status -> status.getReturnType() == int.class
                            ? Stream.of(List.of(status))
                            : getters(status.getReturnType(), Set.of("value")).map(value -> List.of(status, value)))
                    .findFirst()
                    .orElse(List.of());
        }
    };

    private ClientErrors() {}

    /** Returns whether the first status among the failure and its causes is 4xx, and no sign of an overload. */
    static boolean includes(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < MAX_CAUSES; i++, cause = cause.getCause()) {
            if (status(cause) instanceof Integer status) {
                return status / 100 == 4 && status != REQUEST_TIMEOUT && status != TOO_MANY_REQUESTS;
            }
        }
        return false;
    }

    private static @Nullable Object status(Throwable failure) {
        Object value = failure;
        try {
            for (Method accessor : ACCESSORS.get(failure.getClass())) {
                value = value == null ? null : accessor.invoke(value);
            }
            return value;
        } catch (ReflectiveOperationException | LinkageError e) {
            LOG.debug("the status of {} cannot be read, so it counts as a failure", failure.getClass(), e);
            return null;
        }
    }

    private static Stream<Method> getters(Class<?> type, Set<String> names) {
        return Stream.of(type.getMethods())
                .filter(method -> method.getParameterCount() == 0 && names.contains(method.getName()))
                .filter(Method::trySetAccessible)
                .sorted(Comparator.comparing(Method::getName));
    }
}
