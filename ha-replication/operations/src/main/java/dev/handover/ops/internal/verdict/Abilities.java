package dev.handover.ops.internal.verdict;

import dev.handover.continuity.internal.risk.RiskText;
import dev.handover.ops.internal.verdict.Finding.Kind;
import dev.handover.ops.internal.verdict.GroupState.Service;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What callers can do now, and for how long. The summary only words these facts.
 *
 * @param outlooks for writes, reads, jobs and traffic, as far as the application has them
 * @param millisLeft the time until the first work with the outlook {@link Outlook#ENDS} does so
 */
record Abilities(Map<Work, Outlook> outlooks, long millisLeft) {
    enum Work {
        WRITES,
        READS,
        JOBS,
        TRAFFIC
    }

    /** The worst first. */
    enum Outlook {
        FAILS,
        FAILS_PARTLY,
        UNSURE,
        ENDS,
        WORKS;

        Outlook and(Outlook other) {
            Outlook worse = compareTo(other) < 0 ? this : other;
            return worse == FAILS && this != other ? FAILS_PARTLY : worse;
        }
    }

    static Abilities of(Observation seen, List<GroupState> groups) {
        Map<Work, Outlook> outlooks = new TreeMap<>();
        long millisLeft = Long.MAX_VALUE;
        for (GroupState group : groups) {
            if (group.service == Service.FOLLOWS) {
                continue; // its callers are on the other site
            }
            Outlook leads = outlook(group);
            if (!seen.elections().contains(group.id)) {
                outlooks.merge(Work.WRITES, group.service.isDown() ? Outlook.FAILS : leads, Outlook::and);
                outlooks.merge(Work.READS, leads, Outlook::and);
            }
            if (group.hasJobs()) {
                // A node that has the store takes over before the lease ends, and its colour may run no jobs.
                Outlook jobs = leads == Outlook.ENDS && !seen.lacksStore() ? Outlook.UNSURE : leads;
                outlooks.merge(Work.JOBS, group.holdsJobsBack() ? Outlook.FAILS : jobs, Outlook::and);
            }
            millisLeft = leads == Outlook.ENDS ? Math.min(millisLeft, group.millisLeft()) : millisLeft;
        }
        boolean isGone = !seen.findings(Kind.NO_TRAFFIC).isEmpty();
        if (isGone || !seen.findings(Kind.TRAFFIC_UNSURE).isEmpty()) { // only the live colour runs jobs
            outlooks.put(Work.TRAFFIC, isGone ? Outlook.FAILS : Outlook.UNSURE);
            outlooks.computeIfPresent(Work.JOBS, (jobs, led) -> isGone ? Outlook.FAILS : led.and(Outlook.UNSURE));
        }
        return new Abilities(outlooks, millisLeft);
    }

    /** Returns the outlook of the reads and jobs of a group. */
    private static Outlook outlook(GroupState group) {
        if (group.service == Service.SERVES || group.service == Service.READS_ONLY) {
            return group.millisLeft() == Long.MAX_VALUE ? Outlook.WORKS : Outlook.ENDS;
        }
        return group.service.isDown() ? Outlook.FAILS : Outlook.UNSURE;
    }

    /** Returns whether it says more than the number of groups that serve, which holds for all kinds of work alike. */
    boolean isMixed() {
        return Set.copyOf(outlooks.values()).size() > 1
                || outlooks.containsValue(Outlook.ENDS)
                || outlooks.containsKey(Work.TRAFFIC)
                || outlooks.equals(Map.of(Work.JOBS, Outlook.FAILS)); // they may wait for a colour
    }

    /** Returns for example {@code Writes fail. Reads and jobs continue for 17 s more.} */
    String words() {
        return Words.sentences(Words.alike(outlooks.keySet(), outlooks::get).entrySet().stream()
                .map(alike -> words(alike.getValue(), alike.getKey()))
                .toArray(String[]::new));
    }

    private String words(List<Work> works, Outlook outlook) {
        String subject = RiskText.list(works).toLowerCase(Locale.ROOT);
        boolean isOne = works.equals(List.of(Work.TRAFFIC));
        return switch (outlook) {
            case FAILS -> subject + (isOne ? " fails" : " fail");
            case FAILS_PARTLY -> "some " + subject + " fail";
            case UNSURE -> subject + " may fail";
            case ENDS -> subject + " continue for " + millisLeft / 1000 + " s more";
            case WORKS -> subject + " work";
        };
    }
}
