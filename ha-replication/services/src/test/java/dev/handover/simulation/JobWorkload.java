package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.leadership.Leadership;
import java.time.Duration;

/** No two leaders are believed, epochs only grow, and a leader's task runs again after the faults. */
final class JobWorkload implements Workload {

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
        instance.mailLog.leadership().runWhileLeading(leading -> {
            while (!Thread.currentThread().isInterrupted()) {
                step(instance, leading);
                instance.process.sleep(
                        Duration.ofMillis(instance.random.nextInt(20, 300)).toNanos());
            }
        });
    }

    private void step(Instance instance, Leadership.Leading leading) {
        Confirmed before = newest;
        long began = world.now();
        if (!leading.isValid() || !instance.process.isAlive()) {
            return;
        }
        Confirmed mine = new Confirmed(instance, leading.epoch());
        world.counts.add("leader confirmed");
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
    }

    @Override
    public void checkAtEnd() {
        world.await(Duration.ofSeconds(5), () -> "the leader's task runs", () -> ranAtEnd);
    }
}
