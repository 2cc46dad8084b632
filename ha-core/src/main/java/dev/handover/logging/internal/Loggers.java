package dev.handover.logging.internal;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LocationAwareLogger;

/**
 * Provides the loggers of this library. Many log messages contain text from elsewhere, such as names, addresses,
 * reasons of other nodes and messages of exceptions. These loggers escape the control characters in it, so that it can
 * neither imitate a log line nor control a terminal.
 */
public final class Loggers {
    private static final char DELETE = 0x7f;
    private static final char LAST_CONTROL = 0x9f;
    private static final boolean HAS_SLF4J_2 = hasSlf4j2();

    private Loggers() {}

    private static boolean hasSlf4j2() {
        try {
            Class.forName("org.slf4j.helpers.AbstractLogger");
            return true;
        } catch (ClassNotFoundException e) {
            Libraries.require("SLF4J 1.7.36", "org.slf4j", () -> Level.INFO.toInt());
            return false;
        }
    }

    /** Returns the logger of a class. */
    public static Logger of(Class<?> type) {
        return of(type.getName());
    }

    /** Returns the logger with this name. */
    public static Logger of(String name) {
        Logger logger = LoggerFactory.getLogger(name);
        return HAS_SLF4J_2 ? new OneLineLogger(logger) : OlderSlf4jLogger.around(logger);
    }

    /** Logs at a level that the caller chooses, for which SLF4J 1.7 has no method. The last argument may be a cause. */
    public static void log(Logger log, Level level, String pattern, @Nullable Object... arguments) {
        switch (level.toInt()) { // a switch on the enum would load a class, perhaps without memory
            case LocationAwareLogger.TRACE_INT -> log.trace(pattern, arguments);
            case LocationAwareLogger.DEBUG_INT -> log.debug(pattern, arguments);
            case LocationAwareLogger.INFO_INT -> log.info(pattern, arguments);
            case LocationAwareLogger.WARN_INT -> log.warn(pattern, arguments);
            default -> log.error(pattern, arguments);
        }
    }

    /**
     * Logs a failure on a thread that has to continue whatever happens. The line is left out if there is no memory for
     * it.
     *
     * @param pattern message with one placeholder, for what the failure is about
     */
    public static void failure(Logger log, Level level, String pattern, Object about, Throwable failure) {
        try {
            log(log, level, pattern, about, failure);
        } catch (OutOfMemoryError e) {
            // The thread continues, and logs the next failure if there is memory by then.
        }
    }

    /**
     * Returns the text with line breaks, other control characters and characters that change the direction of writing
     * as escapes, such as {@code \n} or {@code \u001b}.
     */
    public static String escaped(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (isControl(text.charAt(i))) {
                return escapedFrom(text, i);
            }
        }
        return text;
    }

    private static String escapedFrom(String text, int first) {
        StringBuilder line = new StringBuilder(text.length() + 16).append(text, 0, first);
        for (int i = first; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!isControl(c)) {
                line.append(c);
            } else if (c == '\n') {
                line.append("\\n");
            } else if (c == '\r') {
                line.append("\\r");
            } else if (c == '\t') {
                line.append("\\t");
            } else {
                line.append("\\u").append(Integer.toHexString(0x10000 | c), 1, 5);
            }
        }
        return line.toString();
    }

    private static boolean isControl(char c) {
        return c < ' '
                || c >= DELETE && c <= LAST_CONTROL
                || c == 0x2028 // line separator
                || c == 0x2029 // paragraph separator
                || c >= 0x202a && c <= 0x202e // these change the direction of writing
                || c >= 0x2066 && c <= 0x2069;
    }
}
