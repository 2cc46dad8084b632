package dev.handover.admin;

import static dev.handover.admin.Markdown.code;
import static dev.handover.admin.Markdown.codes;
import static dev.handover.admin.PlanOverview.link;

import dev.handover.GroupId;
import dev.handover.admin.PlanFacts.Archive;
import dev.handover.continuity.Profile;
import dev.handover.continuity.internal.risk.ClusterFacts;
import dev.handover.replication.recovery.internal.RecoverLine;
import java.util.Collection;
import java.util.List;

/** Writes the plan for instances without ids and disks, which mostly recover by themselves. */
final class PlanDisposable {
    static final String SOME = "Some instances are lost";
    static final String ALL = "All instances are lost";
    static final String AWAY = "The database is away";
    static final String RESTORED = "The database is restored from a backup";
    static final String LOST = "The database is lost";
    static final String DESTROYED = "A release has destroyed data";
    static final String AGAIN = "A group must begin again";

    private final Markdown out;
    private final PlanFacts facts;
    private final PlanShell shell;
    private final Collection<Profile> profiles;

    PlanDisposable(Markdown out, PlanFacts facts, PlanShell shell, Collection<Profile> profiles) {
        this.profiles = profiles;
        this.out = out;
        this.facts = facts;
        this.shell = shell;
    }

    void overview() {
        out.paragraph("The application keeps its data in the *groups* "
                + codes(facts.groups().keySet())
                + ". Its instances are *disposable*: each has a copy of the groups, but no fixed name and no disk that"
                + " outlives it. The database at " + code(shell.option(Database.OPTION))
                + " decides which copy leads. " + archive());
        profiles.stream()
                .flatMap(profile -> profile.part(ClusterFacts.GUARANTEES).stream())
                .flatMap(String::lines)
                .distinct()
                .map(Text::visible)
                .forEach(out::paragraph);
        out.table(
                List.of("what has happened", "effect", "data that is lost"),
                List.of(
                        List.of(
                                link(SOME),
                                "a failover if the leader is among them",
                                "none, if one in-sync copy is left"),
                        List.of(link(ALL), "the groups stop, and return by themselves", lossWithAll()),
                        List.of(
                                link(AWAY),
                                "no failover; "
                                        + (losing().isEmpty()
                                                ? "writes fail, and after the store lease all calls"
                                                : "calls fail, at the latest after the store lease"),
                                "none"),
                        List.of(
                                link(RESTORED),
                                "the groups stop, and begin a new history by themselves",
                                "without a running instance, everything after the backup"),
                        List.of(
                                link(LOST),
                                "the groups stop",
                                outside().isEmpty()
                                        ? "without a running instance, everything after its backup"
                                        : "without a running instance, the last second or two"),
                        List.of(link(DESTROYED), "a stop for the restore", "everything after the restored time"),
                        List.of(link(AGAIN), "the group begins empty", "all of that group")));
    }

    private List<GroupId> losing() {
        return facts.groups().keySet().stream()
                .filter(group -> profiles.isEmpty()
                        || profiles.stream().anyMatch(profile -> ClusterFacts.mayLoseWrites(profile, group)))
                .toList();
    }

    private String lossWithAll() {
        List<GroupId> losing = losing();
        return losing.isEmpty() ? "none" : "after a kill, up to the last second or two of " + codes(losing);
    }

    private List<Archive> outside() {
        return facts.archives().stream()
                .filter(archive -> !archive.isInDatabase())
                .toList();
    }

    private String archive() {
        List<String> places = outside().stream().map(Archive::place).toList();
        return places.isEmpty()
                ? "Unless the instances name another archive, it also has the only lasting copy, in the table"
                        + " `handover_archive`: **back it up together with `handover_store`.**"
                : "A lasting copy with earlier states is in the archive " + codes(places) + ".";
    }

    void recoveries() {
        out.heading(2, PlanOverview.PREPARE);
        out.paragraph("You need " + PlanOverview.TOOL + ". " + PlanOverview.databaseCredentials(shell)
                + " Paste this first. After each procedure, repeat `ha-admin status` until all groups serve.");
        out.block("sh", shell.preparation(List.of()));
        out.heading(2, SOME);
        out.paragraph("Let the platform replace them. New instances copy everything from the leaders.");
        out.heading(2, ALL);
        given("--start", "Start instances, if the platform does not.");
        out.step("Wait for the successor, at most for the store lease and a margin. After an orderly stop, there is no"
                + " wait. If writes may be lost,"
                + " an error in the new leader's log names the time of the restored state.");
        out.heading(2, AWAY);
        out.paragraph("Bring the database back. **Restart no instance meanwhile**: a new one cannot join"
                + (losing().isEmpty() ? "" : ", and the archive lacks the latest changes")
                + ". The groups continue by themselves.");
        out.heading(2, RESTORED);
        out.paragraph("**Leave the instances running**, because their copies are newer than the backup. They notice"
                + " the older state, and continue from the most recent copy. Let the platform replace those that"
                + " fail their liveness check. The same applies after the promotion of an asynchronous standby.");
        out.heading(2, LOST);
        out.paragraph("Create the database again. If instances still run, leave them running: they fill it.");
        restore("ha-admin recover --archive ", "");
        out.heading(2, DESTROYED);
        out.paragraph("Roll that release back first.");
        restore("ha-admin archive restore --store ", " --at \"${AT:?set it to a time such as 2026-12-01T10:15Z}\"");
        again();
    }

    private void restore(String command, String options) {
        if (outside().isEmpty()) {
            out.paragraph("No archive outside the database is known. With all instances stopped, only a backup of the"
                    + " database brings a state back.");
            return;
        }
        Archive archive = outside().get(0);
        given("--stop", "Stop all instances, and keep the platform from starting new ones.");
        out.step("Run this, read what is lost, and type `yes`. Sessions and caches are emptied.");
        out.block(
                "sh",
                command
                        + (archive.isOwn()
                                ? "\"${ARCHIVE:?set it to a copy of the archive}\""
                                : RecoverLine.quoted(archive.place()))
                        + options
                        + (archive.encrypted() ? " --archive-keys \"${KEYS:?set it to the file of keys}\"" : ""));
        given("--start", "Start the instances.");
    }

    private void again() {
        out.heading(2, AGAIN);
        out.paragraph("This is only for a group whose log says that it cannot continue, for example because its"
                + " archive is incomplete. **It loses all data of the group.** Epochs and tokens continue to grow.");
        given("--stop", "Stop all instances, and keep the platform from starting new ones.");
        out.step("Remove the group. Type its name when the command asks for it. A killed instance counts as running"
                + " for some more seconds: repeat the command if it is refused for this reason.");
        out.block("sh", "ha-admin group forget \"${GROUP:?set it to its name}\"");
        given("--start", "Start the instances.");
    }

    private void given(String option, String text) {
        out.step(text);
        if (shell.has(option)) {
            out.block("sh", shell.option(option));
        }
    }
}
