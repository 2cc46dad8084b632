package dev.handover.spring.internal.actuator;

import dev.handover.logging.internal.Passwords;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** The health of one component. Spring Boot 3.5 and 4 have their own types for it in different packages. */
public record HealthReport(Status status, Map<String, Object> details) {
    /** The names are Spring Boot's codes. */
    public enum Status {
        UP,
        DOWN,
        OUT_OF_SERVICE,
        UNKNOWN
    }

    static HealthReport of(Status status) {
        return new HealthReport(status, Map.of());
    }

    HealthReport with(Status other) {
        return new HealthReport(other, details);
    }

    HealthReport with(String key, Object detail) {
        Map<String, Object> more = new LinkedHashMap<>(details);
        more.put(key, detail instanceof String text ? Passwords.masked(text) : detail);
        return new HealthReport(status, Collections.unmodifiableMap(more));
    }
}
