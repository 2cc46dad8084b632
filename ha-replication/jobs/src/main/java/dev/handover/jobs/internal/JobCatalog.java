package dev.handover.jobs.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The one record that lists the jobs of a cluster, with the operators' pauses and requests. Released versions never
 * write it. It has a line for each instance, and a line of fields for each job. One field has a character for each
 * instance: {@code s} if it schedules the job, {@code h} if it only has it, and {@code -} otherwise.
 */
record JobCatalog(SortedMap<String, CatalogEntry> entries) {
    static final String NAME = "jobs:catalog";
    static final JobCatalog EMPTY = new JobCatalog(new TreeMap<>());

    private static final String FORMAT = "handover jobs 1";

    JobCatalog with(CatalogEntry entry) {
        SortedMap<String, CatalogEntry> all = new TreeMap<>(entries);
        all.put(entry.job().id(), entry);
        return new JobCatalog(all);
    }

    /**
     * Returns whether the job is gone on purpose. If its last instance was killed, that is known only when all
     * remaining jobs belong to other versions of the application.
     */
    boolean isRemoved(CatalogEntry entry, Set<String> members) {
        if (members.isEmpty() || entry.isHeldByAny(members)) {
            return false;
        } else if (entry.holders().isEmpty()) {
            return true;
        }
        List<String> versions = entries.values().stream()
                .filter(other -> other.isHeldByAny(members))
                .map(other -> other.job().version())
                .toList();
        return !versions.isEmpty() && !versions.contains(entry.job().version());
    }

    byte[] encode(String nonce) {
        List<String> instances = entries.values().stream()
                .flatMap(entry -> entry.holders().keySet().stream())
                .distinct()
                .sorted()
                .toList();
        StringBuilder text = new StringBuilder(FORMAT + "\n");
        for (int i = 0; i < instances.size(); i++) {
            text.append(RecordText.line("instance." + i, instances.get(i)));
        }
        int number = 0;
        for (CatalogEntry entry : entries.values()) {
            text.append(RecordText.line("job." + number++, encode(entry, instances)));
        }
        return (text + RecordText.line("nonce", nonce)).getBytes(UTF_8);
    }

    private static String encode(CatalogEntry entry, List<String> instances) {
        StringBuilder holders = new StringBuilder();
        for (String instance : instances) {
            char role = entry.isScheduledBy(instance) ? 's' : 'h';
            holders.append(entry.holders().containsKey(instance) ? role : '-');
        }
        CatalogEntry.Description job = entry.job();
        return RecordText.join(
                job.leadership(),
                job.name(),
                job.group(),
                job.schedule(),
                job.version(),
                job.records().stream()
                        .map(name -> name.own() + " " + name.shared())
                        .collect(Collectors.joining(" ")),
                holders,
                entry.changed(),
                entry.pause() == null ? "" : entry.pause().encode(),
                entry.request() == null ? "" : entry.request().encode(),
                entry.news(),
                entry.search().encode(instances));
    }

    /** @throws IllegalArgumentException if the record is damaged or has another format */
    static JobCatalog decode(byte[] content) {
        return RecordText.decode(content, FORMAT, values -> {
            List<String> instances = RecordText.numbered(values, "instance.");
            SortedMap<String, CatalogEntry> all = new TreeMap<>();
            for (String line : RecordText.numbered(values, "job.")) {
                CatalogEntry entry = decode(RecordText.split(line, 11), instances);
                all.put(entry.job().id(), entry);
            }
            return new JobCatalog(all);
        });
    }

    private static CatalogEntry decode(List<String> fields, List<String> instances) {
        String[] names = fields.get(5).split(" ", -1);
        List<RecordName> records = IntStream.range(0, names.length / 2)
                .mapToObj(i -> new RecordName(names[2 * i], names[2 * i + 1]))
                .toList();
        String roles = fields.get(6);
        Map<String, Boolean> holders = new TreeMap<>();
        for (int i = 0; i < Math.min(roles.length(), instances.size()); i++) {
            if (roles.charAt(i) != '-') {
                holders.put(instances.get(i), roles.charAt(i) == 's');
            }
        }
        return new CatalogEntry(
                new CatalogEntry.Description(
                        fields.get(0), fields.get(1), fields.get(2), fields.get(3), fields.get(4), records),
                holders,
                Instant.parse(fields.get(7)),
                JobAction.decode(fields.get(8)),
                JobAction.decode(fields.get(9)),
                Long.parseLong(fields.get(10)),
                fields.size() > 11 ? ThreadSearch.decode(fields.get(11), instances) : ThreadSearch.NONE);
    }
}
