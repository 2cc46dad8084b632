package dev.handover.continuity.internal.profile;

import dev.handover.GroupId;
import dev.handover.continuity.Profile;
import dev.handover.continuity.Risk;
import dev.handover.continuity.internal.audit.ScopeFields;
import dev.handover.continuity.internal.risk.DiskTrend;
import dev.handover.continuity.internal.risk.ExpiryRisks;
import dev.handover.continuity.internal.risk.HeapTrend;
import dev.handover.continuity.internal.risk.HeapUse;
import dev.handover.continuity.internal.risk.LagTrends;
import dev.handover.continuity.internal.risk.Machine;
import dev.handover.continuity.internal.risk.ProofRisks;
import dev.handover.continuity.internal.risk.RiskRules;
import dev.handover.continuity.internal.risk.SiteRisks;
import dev.handover.continuity.internal.support.ProfileHost;
import dev.handover.coordination.MemberAttributes;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Makes the present profile of a node, with the risks that only it can see. One thread at a time. */
final class ProfileCollector {
    private static final Logger LOG = Loggers.of(ProfileCollector.class);
    private static final int MAX_RISKS = 50;

    /** Part with the history of the disk, which so outlasts restarts. */
    private static final String DISK = "handover.disk";

    private final Platform platform;
    private final ProfileHost host;
    private final ProfileHost.Setup setup;
    private final Contributions contributions;
    private final Instant started;
    private final DiskTrend disk;
    private final Supplier<Optional<HeapUse>> heapMeter;
    private final HeapTrend heap;
    private final LagTrends lags;
    private final SiteRisks sites;
    private @Nullable Machine machine;
    private @Nullable FileStore fileStore;
    private List<Risk> before = List.of();

    ProfileCollector(Platform platform, ProfileHost host, Contributions contributions) {
        this.platform = platform;
        this.host = host;
        this.contributions = contributions;
        setup = host.setup();
        started = Instant.ofEpochMilli(host.clockMillis());
        disk = new DiskTrend(setup.node(), setup.dataDirectory().toString(), setup.reserveBytes());
        heapMeter = platform.newHeapMeter();
        heap = new HeapTrend(setup.node(), platform.pid(), platform.maxHeapBytes());
        lags = new LagTrends(setup.adminOptions());
        sites = new SiteRisks(setup);
    }

    /** Continues from the profile that an earlier process of this node has stored. */
    void continueFrom(Profile former) {
        before = former.risks();
        if (former.dataDirectory().equals(setup.dataDirectory().toString())) {
            former.part(DISK).ifPresent(disk::restore);
        }
    }

    /** Takes a sample for each trend, calls the suppliers, and returns the profile. */
    Profile make() {
        Instant now = Instant.ofEpochMilli(host.clockMillis());
        Machine own = machine == null ? platform.machine(setup) : machine;
        machine = own;
        before = risks(now);
        SortedMap<String, String> parts = contributions.presentParts();
        parts.put(DISK, disk.stored());
        parts.put(Profile.OTHER_SITE, host.otherSite());
        parts.values().removeIf(String::isEmpty);
        SortedMap<GroupId, String> groups = host.groups();
        return new Profile(
                setup.node(),
                true,
                started,
                now,
                Objects.requireNonNullElse(ScopeFields.release(), ""),
                version(groups),
                own.name(),
                own.id(),
                setup.attributes().getOrDefault(MemberAttributes.ZONE, ""),
                setup.address(),
                setup.dataDirectory().toString(),
                groups.keySet().stream().limit(Profile.MAX_GROUPS).toList(),
                groups.size(),
                setup.archive(),
                setup.archiveEncrypted(),
                setup.adminOptions(),
                before,
                parts);
    }

    private String version(Map<GroupId, String> groups) {
        List<String> releases = groups.values().stream()
                .filter(release -> !release.isEmpty())
                .distinct()
                .toList();
        return setup.attributes().getOrDefault(MemberAttributes.VERSION, releases.size() == 1 ? releases.get(0) : "");
    }

    private List<Risk> risks(Instant now) {
        List<Risk> risks = new ArrayList<>(contributions.presentRisks());
        risks.addAll(ExpiryRisks.of(setup.node(), contributions.presentExpiries(), now));
        risks.addAll(lags.sample(now.toEpochMilli(), host.lags()));
        ProofRisks.failingArchive(setup, host.archiveProblems()).ifPresent(risks::add);
        sites.sample(now.toEpochMilli(), host.siteProblems()).ifPresent(risks::add);
        try {
            FileStore files = fileStore == null ? Files.getFileStore(setup.dataDirectory()) : fileStore;
            fileStore = files;
            disk.sample(now.toEpochMilli(), files.getUsableSpace()).ifPresent(risks::add);
        } catch (IOException e) { // the logs report a disk that fails
            LOG.debug("[{}] the free space is not known: {}", setup.node(), e.toString());
        }
        heapMeter.get().flatMap(use -> heap.sample(now.toEpochMilli(), use)).ifPresent(risks::add);
        return risks.stream()
                .sorted(RiskRules.WORST_FIRST)
                .limit(MAX_RISKS)
                .map(risk -> risk.since() == null ? since(risk, firstSeen(risk, now)) : risk)
                .toList();
    }

    private static Risk since(Risk risk, Instant time) {
        return new Risk(risk.kind(), risk.severity(), risk.subject(), risk.problem(), risk.remedy(), time);
    }

    private Instant firstSeen(Risk risk, Instant now) {
        return before.stream()
                .filter(old -> old.kind() == risk.kind() && old.subject().equals(risk.subject()))
                .flatMap(old -> Stream.ofNullable(old.since()))
                .findFirst()
                .orElse(now);
    }
}
