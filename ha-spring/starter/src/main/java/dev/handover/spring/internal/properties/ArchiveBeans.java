package dev.handover.spring.internal.properties;

import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.ArchiveStores;
import dev.handover.io.internal.IoErrors;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;

/** Creates the archive's settings from the properties or from a bean of the application. */
public final class ArchiveBeans {
    private static final String STORE = "handover.archive.store";
    private static final Map<String, String> NAMES = Map.of(
            "interval", "handover.archive.interval",
            "retention", "handover.archive.retention",
            "backlogBytes", "handover.archive.backlog");

    private ArchiveBeans() {}

    /** Returns whether a bean or a property names the place of the archive. */
    public static boolean isNamed(HandoverProperties.Archive properties, ObjectProvider<ArchiveStore> stores) {
        String location = properties.store();
        return stores.getIfAvailable() != null || location != null && !location.isBlank();
    }

    /** Returns whether a property changes how the archive is written. */
    public static boolean isAdjusted(HandoverProperties.Archive properties) {
        return properties.keys() != null
                || properties.interval() != null
                || properties.retention() != null
                || properties.backlog() != null;
    }

    /** Returns the settings of the archive; empty if there is none. A bean takes precedence over the property. */
    public static Optional<ArchiveSettings> settings(
            HandoverProperties.Archive properties, ObjectProvider<ArchiveStore> stores) {
        if (!isNamed(properties, stores)) {
            if (isAdjusted(properties)) {
                throw new InvalidPropertyException(
                        STORE,
                        "is missing, though other properties of the archive are set",
                        "Name the place of the archive, such as file:/mnt/backup or s3://bucket/prefix.");
            }
            return Optional.empty();
        }
        return Optional.of(of(properties, () -> stores.getIfAvailable(() -> open(String.valueOf(properties.store())))));
    }

    /** Returns the settings of an archive in the database, which is the default of disposable instances. */
    public static ArchiveSettings inDatabase(HandoverProperties.Archive properties, Supplier<ArchiveStore> store) {
        if (properties.retention() != null) {
            throw new InvalidPropertyException(
                    "handover.archive.retention",
                    "is set, but the archive in the database keeps only the newest state",
                    "Leave it out, or name another place in " + STORE + ".");
        }
        return of(properties, store);
    }

    private static ArchiveSettings of(HandoverProperties.Archive properties, Supplier<ArchiveStore> place) {
        List<String> named = properties.keys();
        ArchiveKeys keys = named == null
                ? ArchiveKeys.none()
                : PropertyNames.checked("handover.archive.keys", NAMES, () -> ArchiveKeys.of(named));
        ArchiveStore store = place.get();
        ArchiveSettings defaults = ArchiveSettings.of(store);
        return PropertyNames.checked(
                STORE,
                NAMES,
                () -> new ArchiveSettings(
                        store,
                        keys,
                        Objects.requireNonNullElse(properties.interval(), defaults.interval()),
                        Objects.requireNonNullElse(properties.retention(), defaults.retention()),
                        properties.backlog() == null
                                ? defaults.backlogBytes()
                                : properties.backlog().toBytes()));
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
