package dev.handover.continuity.internal.risk;

import dev.handover.GroupId;
import dev.handover.continuity.Risk;
import dev.handover.continuity.internal.support.ProfileHost;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Finds the groups that a second site has not copied for some time. Pure; one thread at a time. */
public final class SiteRisks {
    /** A restart of a node, or a short outage of the link, is no risk. */
    private static final long TIMEOUT_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private final ProfileHost.Setup setup;
    private final Map<GroupId, Long> sinceMillis = new HashMap<>();

    public SiteRisks(ProfileHost.Setup setup) {
        this.setup = setup;
    }

    /** Takes the present {@link ProfileHost#siteProblems}, and returns the risk of those that have lasted. */
    public Optional<Risk> sample(long nowMillis, SortedMap<GroupId, String> problems) {
        sinceMillis.keySet().retainAll(problems.keySet());
        SortedMap<GroupId, String> lasting = new TreeMap<>();
        problems.forEach((group, problem) -> {
            if (nowMillis - sinceMillis.computeIfAbsent(group, added -> nowMillis) >= TIMEOUT_MILLIS) {
                lasting.put(group, problem);
            }
        });
        return lasting.values().stream()
                .findFirst()
                .map(problem -> new Risk(
                        Risk.Kind.SITE_BEHIND,
                        Risk.Severity.WARNING,
                        "node " + setup.node(),
                        "the site that follows has no current copy of " + RiskText.named("group", lasting.keySet())
                                + ". If the site that leads is lost, so is everything that was not copied",
                        problem + ". This shows the age of the copy: ha-admin site status " + setup.adminOptions()));
    }
}
