package dev.handover.logging.internal;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.AbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;
import org.slf4j.spi.LoggingEventBuilder;

/** Passes all messages to the application's logger, with their control characters escaped. */
final class OneLineLogger extends AbstractLogger {
    private static final long serialVersionUID = 1L;

    /** The class whose caller is reported as the place that logs. */
    private static final String CALLED = AbstractLogger.class.getName();

    private final transient Logger logger; // deserialized, this object becomes the application's logger

    OneLineLogger(Logger logger) {
        this.logger = logger;
        name = logger.getName();
    }

    @Override
    protected String getFullyQualifiedCallerName() {
        return CALLED;
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            String pattern,
            @Nullable Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        String line = Loggers.escaped(String.valueOf(pattern));
        @Nullable Object[] escaped = escaped(arguments);
        Throwable cause = thrown == null ? null : EscapedThrowable.of(thrown);
        if (logger instanceof LocationAwareLogger aware) {
            aware.log(marker, CALLED, level.toInt(), line, escaped, cause);
            return;
        }
        LoggingEventBuilder event = logger.atLevel(level).setMessage(line).setCause(cause);
        for (Object argument : escaped) {
            event = event.addArgument(argument);
        }
        (marker == null ? event : event.addMarker(marker)).log();
    }

    private static @Nullable Object[] escaped(@Nullable Object @Nullable [] arguments) {
        if (arguments == null) {
            return new Object[0];
        }
        @Nullable Object[] escaped = new Object[arguments.length];
        for (int i = 0; i < escaped.length; i++) {
            Object argument = arguments[i];
            escaped[i] = argument == null || argument instanceof Number || argument instanceof Boolean
                    ? argument
                    : Loggers.escaped(text(argument));
        }
        return escaped;
    }

    /** Returns the text of an argument, also of an array, and of an object whose {@code toString} fails. */
    private static String text(Object argument) {
        return argument instanceof String text
                ? text
                : String.valueOf(MessageFormatter.basicArrayFormat("{}", new Object[] {argument}));
    }

    @Override
    public boolean isTraceEnabled() {
        return logger.isTraceEnabled();
    }

    @Override
    public boolean isTraceEnabled(Marker marker) {
        return logger.isTraceEnabled(marker);
    }

    @Override
    public boolean isDebugEnabled() {
        return logger.isDebugEnabled();
    }

    @Override
    public boolean isDebugEnabled(Marker marker) {
        return logger.isDebugEnabled(marker);
    }

    @Override
    public boolean isInfoEnabled() {
        return logger.isInfoEnabled();
    }

    @Override
    public boolean isInfoEnabled(Marker marker) {
        return logger.isInfoEnabled(marker);
    }

    @Override
    public boolean isWarnEnabled() {
        return logger.isWarnEnabled();
    }

    @Override
    public boolean isWarnEnabled(Marker marker) {
        return logger.isWarnEnabled(marker);
    }

    @Override
    public boolean isErrorEnabled() {
        return logger.isErrorEnabled();
    }

    @Override
    public boolean isErrorEnabled(Marker marker) {
        return logger.isErrorEnabled(marker);
    }
}
