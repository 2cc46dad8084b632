package dev.handover.admin;

import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.cluster.ClusterBackup;
import dev.handover.archive.internal.cluster.ClusterFolder;
import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.event.HaEvent.SwitchStep;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** The releases and restores that an archive knows, among which an operator chooses the time of a restore. */
final class BackupEvents {
    private static final String SERVICE = "blue-green:";
    private static final String STEP = "history.";

    private record Event(Instant at, String cluster, String kind, String text) {}

    private BackupEvents() {}

    /** Lists them, the oldest first. Of those before the oldest state, only the last is listed. */
    static List<CommandResult> list(ArchiveStore archive, ArchiveKeys keys, Output output) throws IOException {
        List<ClusterBackup> backups = new ClusterFolder(ArchivedState.timeLimited(archive), keys)
                .read(reason -> output.say("Releases and restores may be left out: " + reason))
                .backups();
        List<Event> events = new ArrayList<>();
        for (ClusterBackup backup : backups) {
            Instant since = backup.notes().since();
            List<Event> all = of(backup);
            Instant first = all.stream()
                    .map(Event::at)
                    .filter(at -> since != null && at.isBefore(since))
                    .max(Comparator.naturalOrder())
                    .orElse(Instant.MIN);
            all.stream().filter(event -> !event.at.isBefore(first)).forEach(events::add);
        }
        return events.stream()
                .sorted(Comparator.comparing(Event::at))
                .map(event -> CommandResult.inWords(
                                event.at + " " + (backups.size() > 1 ? event.cluster + ": " : "") + event.text)
                        .with("at", event.at)
                        .with("cluster", event.cluster)
                        .with("kind", event.kind)
                        .with("text", event.text))
                .toList();
    }

    private static List<Event> of(ClusterBackup backup) throws IOException {
        String cluster = backup.history().name();
        List<Event> events = new ArrayList<>();
        backup.history()
                .restores()
                .forEach(one -> events.add(new Event(one.at(), cluster, "restore", one.user() + " " + one.text())));
        backup.notes()
                .releases()
                .forEach(one ->
                        events.add(new Event(one.at(), cluster, "release", "version " + one.version() + " started")));
        for (Map.Entry<String, ClusterBackup.Value> record : backup.records().entrySet()) {
            if (record.getKey().startsWith(SERVICE)) {
                Properties fields = new Properties();
                fields.load(new StringReader(new String(record.getValue().content(), StandardCharsets.UTF_8)));
                addSwitches(record.getKey().substring(SERVICE.length()), fields, cluster, events);
            }
        }
        return events;
    }

    /** A step is stored as {@code MILLIS|STEP|FROM|TO|LIVE|...}. */
    private static void addSwitches(String service, Properties fields, String cluster, List<Event> events) {
        for (String key : fields.stringPropertyNames()) {
            String[] parts = fields.getProperty(key, "").split("\\|", -1);
            if (key.startsWith(STEP) && parts.length > 4 && parts[0].matches("[0-9]{1,15}")) {
                boolean isBack = parts[1].equals(SwitchStep.ROLL_BACK.name());
                if (isBack || parts[1].equals(SwitchStep.SWITCH.name())) {
                    String version = fields.getProperty((isBack ? "from." : "to.") + key.substring(STEP.length()), "");
                    events.add(new Event(
                            Instant.ofEpochMilli(Long.parseLong(parts[0])),
                            cluster,
                            "release",
                            service
                                    + (isBack ? " rolled back to " : " switched to ")
                                    + parts[4]
                                    + (version.isEmpty() ? "" : ", version " + version)));
                }
            }
        }
    }
}
