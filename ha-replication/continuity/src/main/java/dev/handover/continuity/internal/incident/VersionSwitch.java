package dev.handover.continuity.internal.incident;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A blue-green switch after which another version was live.
 *
 * @param generation generation of the new version, which is unique for the service
 * @param restored how long the new version was live until the old one was live again; null if it was not rolled back
 */
public record VersionSwitch(String service, long generation, Instant at, @Nullable Duration restored) {
    boolean isSameAs(VersionSwitch other) {
        return service.equals(other.service) && generation == other.generation;
    }
}
