package dev.handover.admin;

import static dev.handover.admin.SiteCommands.OTHER_SITE_WAS_LOST;

import dev.handover.GroupId;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Profile;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.recovery.FirstEpoch;
import java.io.IOException;

/** What the commands that begin a new history of a group tell the operator before and after the change. */
final class RecoveryAdvice {
    private static final String TAKE_OVER = "Its copy is usually newer. To use it, run 'ha-admin site take-over' there"
            + " instead. Only if that site is lost for good, add " + OTHER_SITE_WAS_LOST
            + ", so that epochs, tokens and ids continue above its own";

    private final Arguments arguments;
    private final Output output;

    RecoveryAdvice(Arguments arguments, Output output) {
        this.arguments = arguments;
        this.output = output;
    }

    /** Returns the nodes of the other site, as this site's nodes have published them; empty if none has. */
    String publishedOtherSite(ConfigurationStore store) {
        try {
            return Store.answer(Continuity.readAll(store), store).profiles().all().stream()
                    .flatMap(profile -> profile.part(Profile.OTHER_SITE).stream())
                    .filter(nodes -> !nodes.isEmpty())
                    .findFirst()
                    .orElse("");
        } catch (IOException e) { // an unreadable profile must not prevent a recovery
            output.say("Warning: it is not known whether there is a second site: " + e.getMessage());
            return "";
        }
    }

    /**
     * Tells of the other site and of the new epoch.
     *
     * @param otherSite its nodes; empty if none are known
     * @param isStoreLost whether the configuration store cannot know of another site
     * @return whether the operator was warned of a site that is known to exist
     * @throws RefusedException if the other site would give way, and was not declared lost
     */
    boolean announce(FirstEpoch first, String otherSite, boolean isStoreLost) throws RefusedException {
        boolean mayRun = !arguments.has(OTHER_SITE_WAS_LOST);
        if (mayRun && first.displacesOtherSite()) {
            throw new RefusedException("this group has been on two sites, and the other site would give way to the new"
                    + " history. " + TAKE_OVER + ". Nothing was changed");
        } else if (mayRun && !otherSite.isEmpty()) {
            output.say("Warning: this cluster has a second site (" + otherSite + "), which stops copying if it has more"
                    + " than the new history. " + TAKE_OVER + ".");
        } else if (mayRun && isStoreLost) {
            output.say("If this cluster has a second site, look there first. " + TAKE_OVER + ".");
        }
        output.say(first.explanation());
        return mayRun && !otherSite.isEmpty();
    }

    /** Returns how a node gets rid of its copy of an old history. */
    static String moveAway(GroupId group) {
        return "move the group's directory '" + group + "' out of the data directory, if it is there. Leave everything"
                + " else, above all _voter and the other groups";
    }

    /** Returns the steps after a new history was begun on one node. */
    static String onOtherNodes(GroupId group) {
        return "On each other node, first " + moveAway(group) + ". Then start it: it copies the group.";
    }
}
