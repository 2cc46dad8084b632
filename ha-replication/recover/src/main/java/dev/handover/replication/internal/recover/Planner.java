package dev.handover.replication.internal.recover;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.cluster.ClusterFolder;
import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Profile;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.io.internal.IoErrors;
import dev.handover.replication.internal.recover.GroupPlan.Action;
import dev.handover.replication.protocol.internal.ElectionIds;
import dev.handover.replication.recovery.FirstEpoch;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.GroupRenewal;
import dev.handover.replication.recovery.internal.MovedGroup;
import dev.handover.replication.recovery.internal.RecoverLine;
import dev.handover.replication.recovery.internal.Succession;
import dev.handover.replication.site.internal.Turns;
import dev.handover.replication.voters.internal.Voters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares all sources, and decides what becomes of each group. Changes nothing. Blocks. */
final class Planner {
    private static final String OTHER_SITE_WAS_LOST = "--other-site-was-lost";

    private final RecoverySession session;
    private final RecoveryChoices choices;
    private final ConfigurationStore store;
    private final SortedMap<GroupId, StoredGroup> stored = new TreeMap<>();
    private final Map<GroupId, List<Copy>> copies = new TreeMap<>();
    private final Set<String> warnings = new TreeSet<>();
    private final ArchivedRecords records;
    private String archive;
    private String otherSite;
    /** The ids of the second site's nodes, if only the archive knows of it. */
    private String archivedSite = "";

    private boolean storeIsOld;

    /** @param storeIsOld whether it is known already that the store may lack changes */
    Planner(RecoverySession session, RecoveryChoices choices, ConfigurationStore store, boolean storeIsOld) {
        this.session = session;
        this.choices = choices;
        this.store = store;
        this.storeIsOld = storeIsOld || choices.rolledBack();
        records = new ArchivedRecords(session.settings.environment(), store, warnings);
        archive = choices.archive();
        otherSite = choices.otherSite();
    }

    /** Returns the place of the archive that was compared. */
    String archive() {
        return archive;
    }

    ArchivedRecords records() {
        return records;
    }

    /** Returns what the operator should know before the question. */
    Set<String> warnings() {
        return warnings;
    }

    /** Returns the plans, in the order of the groups' names. */
    List<GroupPlan> plan(List<StoredGroup> known) throws IOException, RecoveryRefusedException {
        known.forEach(group -> stored.put(group.group(), group));
        for (DirectoryInventory survey : session.hosts.surveys().values()) {
            warnings.addAll(survey.warnings());
            for (Copy copy : survey.copies()) {
                add(copy);
            }
        }
        readProfiles();
        readArchive();
        stored.values().removeIf(this::isLeftAlone);
        storeIsOld |= stored.values().stream().anyMatch(group -> group.isOlderThan(copiesOf(group)));
        // A site that has only followed has no identity, although its store is intact.
        if (known.stream().map(StoredGroup::configuration).noneMatch(now -> now != null && now.followsOtherSite())) {
            records.compare(storeIsOld);
        }
        storeIsOld |= records.isLost();
        if (stored.isEmpty() && !records.isLost()) {
            throw new RefusalException("no group with data directories was found there, in "
                    + store.description().name()
                    + " or in an archive. Check the directories and options, or add --archive. With a second site,"
                    + " take over there. " + RecoverLine.DISPOSABLE);
        }
        if (known.isEmpty() && session.settings.service() != null) {
            warnings.add(store.description().name()
                    + " has no group of this cluster. Unless its data is lost, check its address and --cluster");
        }
        List<StoredGroup> broken =
                stored.values().stream().filter(group -> !canContinue(group)).toList();
        // New voters cannot vouch for a configuration of the old ones.
        boolean renewsAll = !broken.isEmpty() && store instanceof MemoryStore;
        List<GroupPlan> plans = new ArrayList<>();
        try (OtherSiteCopies site = broken.isEmpty() ? null : connectOtherSite()) {
            for (StoredGroup group : stored.values()) {
                plans.add(
                        renewsAll || broken.contains(group)
                                ? plan(group, site == null ? null : site.best(group.group()))
                                : new GroupPlan(group, Action.KEEP, copiesOf(group), null));
            }
        }
        checkEmpty(plans);
        return plans;
    }

    private StoredGroup stored(GroupId group) throws IOException {
        StoredGroup known = stored.get(group);
        if (known == null) {
            known = StoredGroup.read(store, group);
            stored.put(group, known);
        }
        return known;
    }

    private void add(Copy copy) throws IOException {
        copies.computeIfAbsent(stored(copy.group()).group(), any -> new ArrayList<>())
                .add(copy);
    }

    private List<Copy> copiesOf(StoredGroup group) {
        return copies.getOrDefault(group.group(), List.of());
    }

    private boolean isLeftAlone(StoredGroup group) {
        return group.isDisposable()
                || group.isForgotten()
                || copiesOf(group).isEmpty() && (group.configuration() == null || needsNoCopy(group));
    }

    /** E3: any replica continues such an election. New voters have only the groups that get a plan. */
    private boolean needsNoCopy(StoredGroup group) {
        Configuration now = group.configuration();
        return now != null && ElectionIds.isLeased(now) && !(store instanceof MemoryStore);
    }

    /** Takes the archive and the second site from what the nodes have published, unless the operator names them. */
    private void readProfiles() throws IOException {
        SortedSet<String> archives = new TreeSet<>();
        try {
            for (Profile profile :
                    Waits.answer(store, Continuity.readAll(store)).profiles().all()) {
                archives.add(profile.archive());
                otherSite =
                        otherSite.isEmpty() ? profile.part(Profile.OTHER_SITE).orElse("") : otherSite;
            }
        } catch (IOException e) { // an unreadable profile must not prevent a recovery
            warnings.add("the profiles of the nodes cannot be read: " + e.getMessage());
        }
        archives.removeIf(
                place -> place.isEmpty() || place.startsWith("(")); // the latter is a class of the application
        if (archive.isEmpty() && archives.size() > 1) {
            throw new RefusalException(
                    "the nodes have used the archives " + archives + "; add --archive with one of them");
        } else if (archive.isEmpty() && archives.isEmpty()) {
            warnings.add("no archive was compared. If the cluster has one, add --archive");
        } else if (archive.isEmpty()) {
            archive = archives.first();
        }
    }

    private void readArchive() throws IOException {
        if (archive.isEmpty() || archive.equals(RecoveryChoices.NONE)) {
            return;
        }
        try (ArchiveStore opened = session.operator.archive(archive)) {
            ArchivedCopies archived = new ArchivedCopies(
                    session.settings.environment(), opened, session.operator.keys(), choices.lineages());
            List<GroupId> groups = archived.groups();
            List<UUID> known = knownLineages(groups);
            List<UUID> found = new ArrayList<>();
            for (GroupId group : groups) {
                Copy copy = isLeftOut(stored(group)) ? null : archived.newest(stored(group));
                if (copy != null) {
                    add(copy);
                    found.add(copy.lineage());
                }
            }
            records.read(
                    new ClusterFolder(ArchivedState.timeLimited(opened), session.operator.keys()),
                    known,
                    found,
                    choices.lineages());
            archivedSite = archived.otherSite();
        } catch (RefusalException e) {
            throw e;
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException(
                    "the archive " + archive + " cannot be read: " + IoErrors.reason(e) + ". Correct that (--archive,"
                            + " --archive-keys), or add --archive none to recover without it",
                    e);
        }
    }

    /** Leaves out what nodes begin on a lost store, too: empty logs, and elections, which note no commits (E1). */
    private List<UUID> knownLineages(List<GroupId> archived) {
        List<UUID> lineages = new ArrayList<>();
        for (StoredGroup group : stored.values()) {
            Configuration now = group.configuration();
            boolean isElection = now != null
                    && (ElectionIds.isLeased(now) || group.committed() == null && !archived.contains(group.group()));
            if (isElection || isLeftOut(group)) {
                continue;
            } else if (now != null) {
                lineages.add(now.lineage());
            }
            copiesOf(group).stream().filter(copy -> copy.lastIndex() > 0).forEach(copy -> lineages.add(copy.lineage()));
        }
        return lineages;
    }

    private static boolean isLeftOut(StoredGroup group) {
        return group.isDisposable() || group.isForgotten();
    }

    private @Nullable OtherSiteCopies connectOtherSite() throws IOException {
        return otherSite.isEmpty()
                ? null
                : new OtherSiteCopies(
                        session.operator.transport(null),
                        session.settings.cluster(),
                        Voters.addresses("--other-site", otherSite));
    }

    private boolean canContinue(StoredGroup group) {
        List<Copy> logs =
                copiesOf(group).stream().filter(copy -> !copy.isArchive()).toList();
        Configuration now = group.configuration();
        boolean archiveHasMore = now != null
                && !now.followsOtherSite()
                && copiesOf(group).stream()
                        .filter(copy -> copy.isArchive() && copy.lineage().equals(now.lineage()))
                        .anyMatch(copy -> logs.stream().allMatch(log -> Copy.BY_TAIL.compare(copy, log) > 0));
        return !storeIsOld && !archiveHasMore && group.canContinueWith(logs);
    }

    private GroupPlan plan(StoredGroup group, OtherSiteCopies.@Nullable Found other)
            throws IOException, RecoveryRefusedException {
        Configuration now = group.configuration();
        if (now != null && MovedGroup.isMark(now)) {
            throw new RefusalException("group " + group.group() + " was " + now.reason() + "; name that store instead");
        }
        GroupPlan all = new GroupPlan(group, Action.FOLLOW, copiesOf(group), other);
        long known = all.knownEpoch();
        // A site that follows is one turn ahead of the one that leads.
        long lastLed = Turns.of(known) - (known == 0 ? 1 : Turns.isFollowing(known) ? 2 : 0);
        if (other != null && other.leads() && Turns.of(other.epoch()) > lastLed) {
            return all;
        }
        List<Copy> ranked = ranked(group);
        GroupPlan plan = new GroupPlan(group, ranked.isEmpty() ? Action.BEGIN_EMPTY : Action.RENEW, ranked, other);
        if (other != null
                && other.lastIndex() > (ranked.isEmpty() ? 0 : plan.source().lastIndex())) {
            throw new RefusalException("the other site loses least: its node " + other.node() + " has group "
                    + group.group() + " up to entry " + other.lastIndex() + ", and this site has "
                    + (ranked.isEmpty() ? "no copy" : plan.source()) + ". Run 'ha-admin site take-over "
                    + (store instanceof MemoryStore ? "--voters " + otherSite + "'" : "' with the store of that site")
                    + ". Then repeat this command, which prepares this site to follow. Nothing was changed");
        }
        check(plan, firstEpoch(plan, known));
        return plan;
    }

    /** Returns the epoch with which the group continues, if this is the highest known one. */
    FirstEpoch firstEpoch(GroupPlan plan, long known) throws RecoveryRefusedException {
        long highest =
                copiesOf(plan.stored()).stream().mapToLong(Copy::highestEpoch).reduce(known, Math::max);
        return new GroupRenewal(store, plan.group(), RecoverySettings.TIMEOUT)
                .firstEpoch(highest, storeIsOld, choices.otherSiteWasLost());
    }

    private void check(GroupPlan plan, FirstEpoch first) throws RefusalException {
        String site = otherSite.isEmpty() ? archivedSite : otherSite;
        if (plan.otherSite() == null
                && !choices.otherSiteWasLost()
                && (first.displacesOtherSite() || !site.isEmpty())) {
            throw new RefusalException("group " + plan.group() + " has a second site"
                    + (site.isEmpty() ? "" : " (" + site + ")")
                    + ", whose copy is usually newer, and "
                    + (otherSite.isEmpty()
                            ? "its addresses are not known: add --other-site as on the nodes"
                            : "none of its nodes answers: start them")
                    + ". Only if that site is lost for good, add " + OTHER_SITE_WAS_LOST + ". Nothing was changed");
        }
        int warning = first.explanation().indexOf("Warning: ");
        if (warning >= 0) {
            warnings.add(first.explanation()
                    .substring(
                            warning + "Warning: ".length(), first.explanation().length() - 1));
        }
        for (Copy other : plan.copies()) {
            if (!other.lineage().equals(plan.source().lineage())
                    && other.lastMillis() > plan.source().lastMillis()) {
                warnings.add("group " + plan.group() + " was written later in an older history, on " + other
                        + ". These entries are given up");
            }
        }
    }

    /** Returns the copies that can be used, the best one first. A log goes before an archive that has the same. */
    private List<Copy> ranked(StoredGroup group) throws RefusalException {
        List<Copy> usable = copiesOf(group).stream()
                .filter(copy -> copy.lastIndex() > 0)
                .sorted(Copy.BY_TAIL.reversed().thenComparing(Copy::isArchive))
                .toList();
        List<Copy> named = usable.stream()
                .filter(copy -> choices.lineages().stream().anyMatch(one -> one.equals(copy.lineage())))
                .toList();
        if (!named.isEmpty()) {
            return named;
        } else if (usable.stream()
                .anyMatch(copy ->
                        !Succession.isRelated(copy.lineage(), usable.get(0).lineage()))) {
            throw new RefusalException("the copies of group " + group.group() + " belong to different histories: "
                    + usable.stream()
                            .map(copy -> copy.lineage() + " on " + copy)
                            .collect(Collectors.joining(", "))
                    + ". Add --lineage with the one to use. Nothing was changed");
        }
        return usable;
    }

    private void checkEmpty(List<GroupPlan> plans) throws RefusalException {
        List<GroupId> empty = plans.stream()
                .filter(plan -> plan.action() == Action.BEGIN_EMPTY)
                .map(GroupPlan::group)
                .toList();
        if (!empty.isEmpty() && !choices.beginEmpty()) {
            throw new RefusalException("no copy of the groups " + empty + " was found"
                    + warnings.stream().map(warning -> "; " + warning).collect(Collectors.joining())
                    + ". Show a directory or an archive that has one, or add --begin-empty to give up their data."
                    + " Nothing was changed");
        }
    }
}
