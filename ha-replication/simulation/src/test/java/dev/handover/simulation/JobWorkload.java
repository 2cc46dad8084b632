package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.Role;
import dev.handover.leadership.Leadership;
import dev.handover.replication.GroupStatus;
import java.time.Duration;

/**
 * No two leaders are believed, tokens only grow, and a leader's task runs again after the faults. Its token changes
 * only with the leadership, and it is not disturbed while other instances stop and start.
 */
final class JobWorkload implements Workload {

    /** How long a check of the leadership may wait, and so show an earlier fault. */
    private static final Duration AFTERMATH = Duration.ofSeconds(1);

    private record Confirmed(Instance instance, long epoch) {}

    private final World world;
    private Confirmed newest = new Confirmed(null, 0);
    private boolean ranAtEnd;

    JobWorkload(World world) {
        this.world = world;
    }

    @Override
    public GroupId group() {
        return Instance.MAILS;
    }

    @Override
    public void startOn(Instance instance) {
        instance.mailLog.onStatus(status -> world.check(
                status.leaderless() == null
                        || !instance.runs()
                        || !world.isOrderlySince(world.now() - AFTERMATH.toNanos()),
                () -> instance + " is not healthy without a fault: " + status.leaderless()));
        instance.mailLog.leadership().runWhileLeading(leading -> {
            try {
                while (step(instance, leading)) {
                    instance.process.sleep(
                            Duration.ofMillis(instance.random.nextInt(20, 300)).toNanos());
                }
            } finally {
                checkHasReason(instance, leading);
            }
        });
    }

    private void checkHasReason(Instance instance, Leadership.Leading leading) {
        if (instance.runs() && world.isOrderlySince(world.now() - AFTERMATH.toNanos())) {
            GroupStatus status = instance.mailLog.status();
            boolean leadsOn = status.role() == Role.LEADER && status.termEpoch() == leading.epoch();
            world.check(!leadsOn, () -> leading + " on " + instance + " has ended, although it leads on: " + status);
        }
    }

    /** Returns whether the leadership is valid, as the loop of the recipe asks. */
    private boolean step(Instance instance, Leadership.Leading leading) {
        Confirmed before = newest;
        long began = world.now();
        if (!leading.isValid() || !instance.process.isAlive()) {
            return false;
        }
        Confirmed mine = new Confirmed(instance, leading.epoch());
        world.counts.add("leader confirmed");
        world.check(
                instance.mails.terms.contains(mine.epoch),
                () -> mine + " has a new token without a new leadership, which began in " + instance.mails.terms);
        Site site = instance.machine.site;
        world.check(!site.hasFollowedSince(began), () -> mine + " is believed, although its site follows");
        world.check(
                mine.epoch > before.epoch
                        || mine.equals(before)
                        || site.overruled && before.instance.machine.site != site,
                () -> mine + " is believed after " + before);
        if (mine.epoch > newest.epoch) {
            newest = mine;
        }
        ranAtEnd |= world.mustServe(instance, began);
        return true;
    }

    @Override
    public void checkAtEnd() {
        world.await(Duration.ofSeconds(5), () -> "the leader's task runs", () -> ranAtEnd);
    }
}
