package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.shared.SharedMap;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Instance.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** An entry never lives shorter than its time to live, and no read returns it afterwards. */
final class ExpiryWorkload implements Workload {

    /** For the drift of clocks and the time of messages. */
    private static final long TOLERANCE_NANOS = Duration.ofMillis(60).toNanos();

    /** The same after faults, when messages may have been slow. */
    private static final long DISTURBED_TOLERANCE_NANOS = Duration.ofMillis(500).toNanos();

    private record Entry(String key, long liveNanos, long putNanos, long acknowledgedNanos) {}

    private final World world;
    private final List<Entry> entries = new ArrayList<>();
    private int lastKey;

    ExpiryWorkload(World world) {
        this.world = world;
    }

    @Override
    public GroupId group() {
        return Instance.SHARED;
    }

    @Override
    public void startOn(Instance instance) {
        instance.repeat("put with a time", 800, () -> put(instance));
        instance.repeat("read with a time", 150, () -> {
            if (!entries.isEmpty()) {
                read(instance, entries.get(Math.max(0, entries.size() - 1 - instance.random.nextInt(12))));
            }
        });
    }

    private static SharedMap<String, String> map(Instance instance) {
        return instance.shared.map("expiring");
    }

    private void put(Instance instance) {
        String key = "e" + ++lastKey;
        Duration time = Duration.ofMillis(Plan.pick(instance.random, List.of(300, 1000, 3000, 10_000, 1_800_000)));
        Outcome<String> put = instance.call("put " + key, () -> map(instance).putIfAbsent(key, "there", time));
        if (put.succeeded()) {
            world.transcript.note("put " + key + " for " + time);
            entries.add(new Entry(key, time.toNanos(), put.beganNanos(), put.endedNanos()));
        }
    }

    private void read(Instance instance, Entry entry) {
        Outcome<String> read =
                instance.call("get " + entry.key, () -> map(instance).get(entry.key));
        if (!read.succeeded() || isUnpromised(entry)) {
            return;
        }
        long tolerance =
                world.disturbances.any(Kind.SILENCE, 0, world.now()) ? DISTURBED_TOLERANCE_NANOS : TOLERANCE_NANOS;
        world.counts.add(read.value() == null ? "entry has expired" : "entry lives");
        if (read.value() == null) {
            long livedNanos = read.endedNanos() - entry.putNanos;
            world.check(
                    livedNanos > entry.liveNanos - tolerance,
                    () -> instance + " misses " + entry + " after " + Duration.ofNanos(livedNanos));
        } else {
            long livedNanos = read.beganNanos() - entry.acknowledgedNanos;
            world.check(
                    livedNanos < entry.liveNanos + tolerance,
                    () -> instance + " reads " + entry + " after " + Duration.ofNanos(livedNanos));
        }
    }

    /** After a restart of all instances, a wall clock decides how long they were down. */
    private boolean isUnpromised(Entry entry) {
        return world.disturbances.lossSince(entry.putNanos)
                || world.disturbances.any(Kind.ALL_DOWN, entry.putNanos, world.now())
                        && world.disturbances.any(Kind.WALL_CLOCK, 0, world.now());
    }

    @Override
    public void checkAtEnd() {
        entries.forEach(
                entry -> read(Plan.pick(world.random, world.leadingSite().running()), entry));
    }
}
