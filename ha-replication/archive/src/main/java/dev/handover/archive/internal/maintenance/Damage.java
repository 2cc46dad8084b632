package dev.handover.archive.internal.maintenance;

import dev.handover.archive.internal.format.ArchiveAge;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Range;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveManifest;
import dev.handover.archive.internal.format.ArchiveManifest.Lost;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.ArchiveName.Kind;
import dev.handover.archive.internal.maintenance.Scrubber.Finding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Missing and damaged objects of a history, and which of them no node could replace before.
 *
 * @param findings all missing and damaged objects
 * @param lost the objects that could not be replaced, by name, with the archive's age at which each was found
 */
record Damage(List<Finding> findings, Map<String, Long> lost) {
    /** How long an object that could not be replaced is reported to operators. */
    private static final long SHOWN_MILLIS = TimeUnit.DAYS.toMillis(1);

    static final Damage NONE = new Damage(List.of(), Map.of());

    static Damage of(List<Finding> findings, @Nullable ArchiveManifest previous) {
        Map<String, Long> lost = new HashMap<>();
        for (Lost one : previous == null ? List.<Lost>of() : previous.lost()) {
            lost.put(one.name(), one.foundAtMillis());
        }
        return new Damage(findings, lost);
    }

    /** Returns the losses in a manifest that are still to be reported. */
    static Damage shown(ArchiveManifest manifest) {
        List<Finding> shown = new ArrayList<>();
        for (Lost one : manifest.lost()) {
            if (manifest.age().millis() - one.foundAtMillis() < SHOWN_MILLIS) {
                ArchiveName.parse(one.name())
                        .ifPresent(name -> shown.add(new Finding(new Stored(name, 0), "could not be replaced", false)));
            }
        }
        return new Damage(shown, Map.of());
    }

    /** Returns the findings that were not already known as lost. */
    Damage fresh() {
        return new Damage(
                findings.stream()
                        .filter(one -> !lost.containsKey(one.object().name().toString()))
                        .toList(),
                Map.of());
    }

    Damage without(Damage others) {
        return new Damage(
                findings.stream().filter(one -> !others.findings.contains(one)).toList(), lost);
    }

    boolean isEmpty() {
        return findings.isEmpty();
    }

    List<Stored> objects() {
        return findings.stream().map(Finding::object).toList();
    }

    Set<String> names() {
        return findings.stream().map(one -> one.object().name().toString()).collect(Collectors.toSet());
    }

    /** Returns damaged objects in the store that are no longer needed, because {@code left} does not have them. */
    List<Stored> superfluous(Damage left) {
        Set<String> needed = left.names();
        return findings.stream()
                .filter(Finding::there)
                .map(Finding::object)
                .filter(one -> !needed.contains(one.name().toString()))
                .toList();
    }

    /**
     * Returns the findings whose states the history cannot restore. The history must not contain the objects of the
     * findings. If all manifests are missing, it is unknown which other objects existed; the newest manifest then
     * represents them.
     *
     * @param first entry after the first state that should be restorable
     */
    Damage unhealed(ArchiveHistory history, long keptFrom, long first, ArchiveAge now) {
        List<Range> ranges = history.ranges();
        boolean beginsLater = ranges.isEmpty() || ranges.get(0).from() >= Math.max(first, keptFrom + 1);
        return new Damage(
                findings.stream()
                        .filter(one -> one.object().name().kind() == Kind.MANIFEST
                                ? beginsLater && !one.there() && isShown(one, now)
                                : !isHealed(history, one.object().name(), keptFrom))
                        .toList(),
                lost);
    }

    private boolean isShown(Finding finding, ArchiveAge now) {
        Long since = lost.get(finding.object().name().toString());
        return since == null || now.millis() - since < SHOWN_MILLIS;
    }

    private static boolean isHealed(ArchiveHistory history, ArchiveName name, long keptFrom) {
        if (name.kind() == Kind.SNAPSHOT) {
            return name.first() < keptFrom
                    || history.ranges().stream()
                            .anyMatch(range -> range.from() <= name.first() && range.to() >= name.first());
        }
        long first = Math.max(name.first(), keptFrom + 1);
        Map.Entry<Long, Range> part = history.covered().floorEntry(first);
        return first > name.last() || part != null && part.getValue().to() >= name.last();
    }

    /**
     * Returns the findings as losses for a manifest.
     *
     * @param now age of the archive
     */
    List<Lost> lostAt(ArchiveAge now) {
        return findings.stream()
                .map(one -> one.object().name().toString())
                .map(name -> new Lost(name, lost.getOrDefault(name, now.millis())))
                .toList();
    }

    /** Returns a message for an operator; empty if there is no damage. */
    @Override
    public String toString() {
        return findings.isEmpty()
                ? ""
                : "the archive is damaged: " + findings.get(0)
                        + (findings.size() == 1 ? "" : ", and " + (findings.size() - 1) + " more")
                        + ". Find out what deletes or changes objects; 'ha-admin archive verify' names all";
    }
}
