package dev.handover.spring.internal.properties;

import dev.handover.NodeId;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.util.unit.DataSize;

/**
 * Reads and checks the values of single properties. An invalid value causes an {@link InvalidPropertyException}, which
 * names the property and the remedy.
 */
final class PropertyValues {
    private PropertyValues() {}

    /**
     * Returns the path. The conversion is not left to Spring, which would first search the class path for a resource of
     * that name.
     */
    static Path directory(String key, String value) {
        try {
            Path path = Path.of(value);
            if (value.startsWith("~") && !Files.exists(path)) {
                throw new InvalidPropertyException(
                        key,
                        "'" + value + "' would be a directory with the name '~', which only a shell replaces",
                        "Write ${user.home} instead, as in ${user.home}/orders.");
            }
            return path;
        } catch (InvalidPathException e) {
            throw new InvalidPropertyException(key, e);
        }
    }

    /**
     * Returns the node id.
     *
     * @param value the value of handover.node-id
     */
    static NodeId node(String value) {
        if (value.contains("${")) {
            throw new InvalidPropertyException(
                    "handover.node-id",
                    "the placeholder in '" + value + "' has no value",
                    "Set what it names, or write a default, as in ${HOSTNAME:orders-1}.");
        }
        try {
            return NodeId.of(value);
        } catch (IllegalArgumentException e) {
            throw new InvalidPropertyException("handover.node-id", e);
        }
    }

    /** Returns the value without surrounding white space. */
    static @Nullable String stripped(@Nullable String value) {
        return value == null ? null : value.strip(); // .properties files keep trailing blanks
    }

    /** Returns the number; {@link #checkPort} checks its range. */
    static @Nullable Integer portNumber(String key, @Nullable String value) {
        if (value == null) {
            return null;
        }
        try {
            return Integer.valueOf(value.strip());
        } catch (NumberFormatException e) {
            throw new InvalidPropertyException(
                    key,
                    value.isBlank() ? "is empty" : "'" + value + "' is no port",
                    value.startsWith("tcp://")
                            ? "Kubernetes sets this variable for a service of that name: rename the service, or set"
                                    + " enableServiceLinks: false in the pod."
                            : "Use 0 to 65535, or leave it out.");
        }
    }

    static void checkPositive(String key, @Nullable Duration value, String example) {
        if (value != null && (value.isNegative() || value.isZero())) {
            throw new InvalidPropertyException(
                    key, value + " is no time to wait", "Use a positive duration, for example " + example + ".");
        }
    }

    static void checkRange(String key, @Nullable Integer value, int least, int most) {
        if (value != null && (value < least || value > most)) {
            throw new InvalidPropertyException(
                    key, value + " is out of range", "Use " + least + " to " + most + ", or leave it out.");
        }
    }

    static void checkSize(String key, @Nullable DataSize value, long most, String example) {
        if (value != null && (value.toBytes() < 1 || value.toBytes() > most)) {
            throw new InvalidPropertyException(
                    key, value + " is out of range", "Use a positive size, for example " + example + ".");
        }
    }

    /** Rejects a value that is more than a name or address, that is one with a scheme, a path or a port. */
    static void checkHost(String key, @Nullable String value) {
        String host = value == null ? "" : value.strip();
        int scheme = host.indexOf("://");
        int colon = host.indexOf(':');
        boolean hasPort = colon > 0 && colon == host.lastIndexOf(':'); // several colons are an IPv6 address
        if (scheme >= 0 || hasPort || host.matches(".*[\\s/,;].*")) {
            String rest = scheme < 0 ? host : host.substring(scheme + 3);
            throw new InvalidPropertyException(
                    key,
                    "'" + host + "' is more than the name or address of a host",
                    "Write " + rest.split("[:/,;\\s]", 2)[0] + "; the port is a property of its own.");
        }
    }

    /** Returns the value; a missing or empty one is an error. */
    static <T> T required(String key, @Nullable T value, String remedy) {
        if (value == null || value.toString().isBlank()) {
            throw new InvalidPropertyException(key, value == null ? "is not set" : "is empty", remedy);
        }
        return value;
    }

    static void checkPort(String key, @Nullable Integer value) {
        if (value != null && (value < 0 || value > 65535)) {
            throw new InvalidPropertyException(key, value + " is no port", "Use 0 to 65535.");
        }
    }
}
