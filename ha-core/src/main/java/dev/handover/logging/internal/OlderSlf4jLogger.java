package dev.handover.logging.internal;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;

/** Does the work of {@link OneLineLogger} with SLF4J 1.7, which has no base class for the fifty methods that log. */
final class OlderSlf4jLogger implements InvocationHandler {
    private final Logger logger;

    private OlderSlf4jLogger(Logger logger) {
        this.logger = logger;
    }

    static Logger around(Logger logger) {
        Class<?>[] types = {Logger.class};
        return (Logger) Proxy.newProxyInstance(Logger.class.getClassLoader(), types, new OlderSlf4jLogger(logger));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] given) throws ReflectiveOperationException {
        if (method.getReturnType() != void.class) {
            return method.invoke(logger, given);
        }
        Level level = enabledLevel(method.getName());
        if (level != null) {
            Marker marker = given[0] instanceof Marker first ? first : null;
            int at = method.getParameterTypes()[0] == Marker.class ? 1 : 0;
            Object[] rest =
                    method.isVarArgs() ? (Object[]) given[at + 1] : Arrays.copyOfRange(given, at + 1, given.length);
            // Formatted here, because the adapters for Log4j and the JDK drop the arguments of a call with a location.
            FormattingTuple message = MessageFormatter.arrayFormat((String) given[at], rest);
            String line = Loggers.escaped(String.valueOf(message.getMessage()));
            Throwable cause = message.getThrowable() == null ? null : EscapedThrowable.of(message.getThrowable());
            if (logger instanceof LocationAwareLogger aware) {
                aware.log(marker, proxy.getClass().getName(), level.toInt(), line, null, cause);
            } else {
                Loggers.log(logger, level, "{}", line, cause);
            }
        }
        return null;
    }

    private @Nullable Level enabledLevel(String method) {
        return switch (method) {
            case "trace" -> logger.isTraceEnabled() ? Level.TRACE : null;
            case "debug" -> logger.isDebugEnabled() ? Level.DEBUG : null;
            case "info" -> logger.isInfoEnabled() ? Level.INFO : null;
            case "warn" -> logger.isWarnEnabled() ? Level.WARN : null;
            default -> logger.isErrorEnabled() ? Level.ERROR : null;
        };
    }
}
