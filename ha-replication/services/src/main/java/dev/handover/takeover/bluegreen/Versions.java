package dev.handover.takeover.bluegreen;

import dev.handover.event.HaEvent.SwitchStep;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which version should serve, and what is known about the others. Only a commit or an operator changes the wanted one.
 *
 * @param previous what served before the wanted version; null if there is nothing to go back to
 * @param standIns number of take-overs from the wanted version since it last served for a long time
 * @param known versions that were wanted or tried, oldest first; no switch to them begins by itself
 * @param rejected {@code COLOUR:VERSION} of versions that have failed or that an operator has left; they do not take
 *     over
 * @param served versions that have been live outside a trial, in any colour
 */
record Versions(
        Release wanted,
        @Nullable Release previous,
        int standIns,
        List<String> known,
        List<String> rejected,
        List<String> served) {
    private static final int KEPT = 64;

    static Versions first(String colour) {
        return new Versions(Release.of(colour, ""), null, 0, List.of(), List.of(), List.of());
    }

    boolean isRejected(String colour, String version) {
        return rejected.contains(colour + ":" + version);
    }

    boolean isRejected(Release release) {
        return release.versions().stream().anyMatch(version -> isRejected(release.colour(), version));
    }

    boolean isPrevious(String colour, String version) {
        return previous != null && previous.includes(colour, version);
    }

    /** Returns whether the version is or was live, and has not been rejected since under another colour. */
    boolean isProven(String colour, String version) {
        return wanted.includes(colour, version)
                || wanted.versions().contains(version)
                || isPrevious(colour, version)
                || (served.contains(version) && rejected.stream().noneMatch(one -> one.endsWith(":" + version)));
    }

    Versions serving(List<String> versions) {
        return new Versions(wanted, previous, standIns, known, rejected, plus(served, versions));
    }

    Versions knowing(List<String> versions) {
        return new Versions(wanted, previous, standIns, plus(known, versions), rejected, served);
    }

    Versions wanting(Release next, @Nullable Release before) {
        List<String> forgiven = entries(next);
        return new Versions(
                next,
                before,
                0,
                plus(known, next.versions()),
                rejected.stream().filter(one -> !forgiven.contains(one)).toList(),
                served);
    }

    /** The wanted version is never rejected. */
    Versions rejecting(Release failed) {
        List<String> spared = entries(wanted);
        List<String> added =
                entries(failed).stream().filter(one -> !spared.contains(one)).toList();
        return new Versions(wanted, previous, standIns, plus(known, failed.versions()), plus(rejected, added), served);
    }

    Versions withStandIns(int number) {
        return new Versions(wanted, previous, number, known, rejected, served);
    }

    /** Adds what a step of a trial has shown. */
    Versions after(Switching trial) {
        Release tried = trial.target();
        Release old = trial.source();
        return switch (trial.step()) {
            case ROLL_BACK, ROLLED_BACK, ABORTED -> {
                boolean replaced = previous != null
                        && previous.overlaps(tried)
                        && !trial.plan().dryRun();
                yield new Versions(wanted, replaced ? null : previous, standIns, known, rejected, served)
                        .rejecting(tried);
            }
            case COMMIT -> {
                Release left = old.versions().isEmpty() || isRejected(old) ? wanted : old;
                yield wanting(
                                tried,
                                left.colour().equals(tried.colour())
                                                || left.versions().isEmpty()
                                        ? null
                                        : left)
                        .knowing(old.versions());
            }
            default -> trial.plan().dryRun() ? this : knowing(tried.versions());
        };
    }

    private static List<String> entries(Release release) {
        return release.versions().stream()
                .map(version -> release.colour() + ":" + version)
                .toList();
    }

    private static List<String> plus(List<String> list, List<String> added) {
        List<String> all =
                Stream.concat(list.stream(), added.stream()).distinct().toList();
        return all.subList(Math.max(0, all.size() - KEPT), all.size());
    }

    /** Earlier releases store no such list. Each switch in their history began at versions that were live. */
    private static List<String> servedIn(List<HistoryLine> history) {
        return history.stream()
                .flatMap(line -> Release.of(line.from(), line.fromVersion()).versions().stream())
                .distinct()
                .toList();
    }

    void encode(Fields into) {
        into.put("wanted.colour", wanted.colour())
                .put("wanted.version", wanted.version())
                .put("wanted.standIns", standIns)
                .putAll("versions.known", known)
                .putAll("versions.rejected", rejected)
                .putAll("versions.served", served);
        if (previous != null) {
            into.put("previous.colour", previous.colour()).put("previous.version", previous.version());
        }
    }

    /**
     * Previews 1 to 6 stored no wanted version, which then follows from the last switch. No stored sample has such a
     * record; see {@code WantedVersionTest}.
     */
    static Versions decode(Fields from, @Nullable Switching last, List<HistoryLine> history) {
        Versions stored = new Versions(
                Release.of(from.text("wanted.colour", from.text("live")), from.text("wanted.version", "")),
                from.has("previous.colour")
                        ? Release.of(from.text("previous.colour"), from.text("previous.version"))
                        : null,
                Integer.parseInt(from.text("wanted.standIns", "0")),
                from.parts("versions.known"),
                from.parts("versions.rejected"),
                from.has("versions.served") ? from.parts("versions.served") : servedIn(history));
        if (from.has("wanted.colour") || last == null) {
            return stored;
        }
        Versions before = new Versions(last.source(), null, 0, stored.known, stored.rejected, stored.served);
        if (last.step() != SwitchStep.COMMITTED && last.step() != SwitchStep.DRAIN) {
            return before.after(last);
        }
        String chosen = "";
        for (HistoryLine line : history) {
            if (line.step() == SwitchStep.COMMIT) { // a take-over has no such step
                chosen = line.to();
            }
        }
        // In those previews, a take-over was final.
        return chosen.equals(last.from()) && Release.hasBuild(last.fromVersion())
                ? before.wanting(last.source(), last.target()).withStandIns(1)
                : before.after(last.at(SwitchStep.COMMIT, ""));
    }
}
