package dev.handover.admin;

import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.database.ReplacedStates;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Profile;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.io.internal.TextFiles;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Opens the archive that the settings name, or else the one that the nodes have published. */
final class Archives {
    static final String OPTION = "--store";
    static final String KEYS = "--archive-keys";

    private static final String IN_DATABASE = "database";
    private static final String PUBLISHED_TABLE = "(table ";

    private Archives() {}

    /**
     * Opens the archive. Without {@code --store}, this asks the configuration store.
     *
     * @throws IllegalArgumentException if no archive is known, or several are
     */
    static ArchiveStore open(Arguments arguments) throws IOException {
        Optional<ArchiveStore> found = find(arguments);
        return found.orElseThrow(() -> new IllegalArgumentException(OPTION + " is missing"
                + (Store.isNamed(arguments) ? ", and no node has published an archive" : "")
                + ": write file:/mnt/backup, s3://bucket/prefix or database"));
    }

    /** Does the same as {@link #open(Arguments)}, but returns an empty value if no archive is known. */
    private static Optional<ArchiveStore> find(Arguments arguments) throws IOException {
        if (!arguments.has(OPTION) && Store.isNamed(arguments)) {
            lookUp(arguments);
        }
        String place = arguments.get(OPTION);
        return place == null ? Optional.empty() : Optional.of(open(place, arguments));
    }

    /** Opens the archive at a place, which may be the table in the database of these settings. */
    static ArchiveStore open(String place, Arguments arguments) throws IOException {
        if (place.equals(ReplacedStates.LOCATION) || place.equals(ReplacedStates.UNDONE)) {
            return new ReplacedStates(Database.archive(arguments), place);
        }
        boolean isTable = place.equals(IN_DATABASE) || place.startsWith(PUBLISHED_TABLE);
        return isTable ? Database.archive(arguments) : arguments.host().archive(place);
    }

    private static void lookUp(Arguments arguments) throws IOException {
        if (arguments.has(Database.OPTION) && Database.hasArchive(arguments)) {
            arguments.found(OPTION, IN_DATABASE, "the database");
            return;
        }
        List<String> places;
        try (ConfigurationStore store = Store.connect(arguments)) {
            places = Store.answer(Continuity.readAll(store), store).profiles().all().stream()
                    .map(Profile::archive)
                    .filter(place -> !place.isEmpty())
                    .distinct()
                    .toList();
        } catch (IOException e) {
            throw new IOException(OPTION + " is missing, and cannot be looked up: " + e.getMessage(), e);
        }
        if (places.size() > 1) {
            throw new IllegalArgumentException(OPTION + " is missing; the nodes have published " + places);
        }
        for (String place : places) {
            if (place.startsWith("(") && !place.startsWith(PUBLISHED_TABLE)) {
                throw new IllegalArgumentException(OPTION + " is missing; the nodes use a store of the application, "
                        + place + ". Name a place where ha-admin can read its objects");
            }
            arguments.found(OPTION, place, "the profiles of the nodes");
        }
    }

    /** Reads the keys from a file, because command lines are visible to other users. */
    static ArchiveKeys keys(Arguments arguments) throws IOException {
        String file = arguments.get(KEYS);
        return file == null
                ? ArchiveKeys.none()
                : ArchiveKeys.of(TextFiles.read(arguments.host().path(file))
                        .lines()
                        .filter(key -> !key.isBlank())
                        .toList());
    }
}
