package dev.handover.spring.internal.properties;

import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.ArchiveStores;
import dev.handover.io.IoErrors;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;

/** Creates the archive's settings from the properties or from a bean of the application. */
public final class ArchiveBeans {
    private static final String STORE = "handover.archive.store";
    private static final Map<String, String> NAMES = Map.of(
            "interval", "handover.archive.interval",
            "retention", "handover.archive.retention",
            "backlogBytes", "handover.archive.backlog");

    private ArchiveBeans() {}

    /** Returns the settings of the archive; empty if there is none. A bean takes precedence over the property. */
    public static Optional<ArchiveSettings> settings(
            HandoverProperties.Archive properties, ObjectProvider<ArchiveStore> stores) {
        ArchiveStore given = stores.getIfAvailable();
        String location = properties.store();
        if (given == null && (location == null || location.isBlank())) {
            if (properties.keys() != null
                    || properties.interval() != null
                    || properties.retention() != null
                    || properties.backlog() != null) {
                throw new InvalidPropertyException(
                        STORE,
                        "is missing, though other properties of the archive are set",
                        "Name the place of the archive, such as file:/mnt/backup or s3://bucket/prefix.");
            }
            return Optional.empty();
        }
        List<String> named = properties.keys();
        ArchiveKeys keys = named == null
                ? ArchiveKeys.none()
                : PropertyNames.checked("handover.archive.keys", NAMES, () -> ArchiveKeys.of(named));
        ArchiveStore store = given != null ? given : open(String.valueOf(location));
        ArchiveSettings defaults = ArchiveSettings.of(store);
        return Optional.of(PropertyNames.checked(
                STORE,
                NAMES,
                () -> new ArchiveSettings(
                        store,
                        keys,
                        Objects.requireNonNullElse(properties.interval(), defaults.interval()),
                        Objects.requireNonNullElse(properties.retention(), defaults.retention()),
                        properties.backlog() == null
                                ? defaults.backlogBytes()
                                : properties.backlog().toBytes())));
    }

    private static ArchiveStore open(String location) {
        return PropertyNames.checked(STORE, NAMES, () -> {
            try {
                return ArchiveStores.open(location.strip());
            } catch (IOException | IllegalStateException e) {
                throw new IllegalArgumentException(IoErrors.reason(e), e);
            }
        });
    }
}
