package dev.handover.spring.internal.properties;

import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.core.env.Environment;

/**
 * Finds white space around paths and names, which an editor does not show and a .properties file keeps. The binding
 * removes it, but scripts and other tools that read the same value do not.
 */
final class PaddedValues {
    private static final Logger LOG = Loggers.of(PaddedValues.class);

    /** Also matches invisible characters that {@link String#strip} leaves, such as a no-break space. */
    private static final Pattern PADDING =
            Pattern.compile("^[\\s\\p{Z}\\p{Cf}]+|[\\s\\p{Z}\\p{Cf}]+$", Pattern.UNICODE_CHARACTER_CLASS);

    /** Directories whose content must be found again after a restart. */
    private static final List<String> DIRECTORIES = List.of(
            "handover.data-directory",
            "handover.zookeeper.data-directory",
            "handover.election.record-directory",
            "handover.archive.store");

    private static final List<String> OTHERS = List.of(
            "handover.temporary-directory",
            "handover.continuity.signing-key",
            "handover.node-id",
            "handover.cluster",
            "handover.zone",
            "handover.preferred-zone",
            "handover.host",
            "handover.transport.host",
            "handover.transport.advertised-host",
            "handover.election.path",
            "handover.election.candidate",
            "handover.election.zone");

    private PaddedValues() {}

    /**
     * Refuses to start empty beside a directory that has the white space in its name, and the data.
     *
     * @throws InvalidPropertyException names both directories
     */
    static void refuse(Environment environment) {
        for (String key : DIRECTORIES) {
            String text = padded(environment, key);
            String written = text == null ? "" : text.replaceFirst("^file:(//)?", "");
            if (hasContent(written) && !hasContent(written.strip())) {
                throw new InvalidPropertyException(
                        key,
                        "'" + text + "' has white space around it, which is ignored. But the directory '" + written
                                + "' has data, and '" + written.strip() + "' has none",
                        "Rename the directory to '" + written.strip()
                                + "', and remove the white space from the value.");
            }
        }
    }

    static void warn(Environment environment) {
        Stream.concat(DIRECTORIES.stream(), OTHERS.stream()).forEach(key -> {
            String text = padded(environment, key);
            if (text == null) {
                return;
            }
            if (PADDING.matcher(text.strip()).find()) {
                LOG.warn(
                        "{} is '{}', which begins or ends with an invisible character that is part of the name. If"
                                + " you remove it, also rename what has that name",
                        key,
                        text);
            } else {
                LOG.warn(
                        "{} is '{}', with white space around it. '{}' is used; remove the white space",
                        key,
                        text,
                        text.strip());
            }
        });
    }

    private static @Nullable String padded(Environment environment, String key) {
        String text = Settings.text(environment, key);
        return text != null && !text.isBlank() && PADDING.matcher(text).find() ? text : null;
    }

    private static boolean hasContent(String directory) {
        try {
            if (directory.isEmpty() || !Files.isDirectory(Path.of(directory))) {
                return false;
            }
            try (Stream<Path> entries = Files.list(Path.of(directory))) {
                return entries.anyMatch(entry -> !entry.endsWith("lost+found"));
            }
        } catch (InvalidPathException e) { // Windows has no such directories
            return false;
        } catch (IOException e) {
            LOG.debug("'{}' cannot be listed, so it may have data", directory, e);
            return true;
        }
    }
}
