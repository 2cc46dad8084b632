package dev.handover.replication.simulator;

import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.SpareSetting.Wish;

/**
 * Whether the processes of a world want commits without the slowest member (R28). In a fifth of the worlds that have
 * them, some processes do not, so that the spare member is turned on and off. It has dice of its own, so that the other
 * worlds stay the same.
 */
final class SimSpare {
    private final Dice dice;
    private final boolean wanted;
    private final boolean mixed;

    SimSpare(long seed, boolean wanted, boolean calm) {
        dice = new Dice(seed ^ 0x7370617265L);
        this.wanted = wanted;
        mixed = dice.chance(0.2) && !calm;
    }

    /** Half of the seeds, or all or none with {@code -Dsim.spare=1} or {@code 0}. */
    static boolean decide(long seed) {
        Integer all = Integer.getInteger("sim.spare");
        return all != null ? all > 0 : new Dice(~seed * 131).chance(0.5);
    }

    boolean isWanted() {
        return wanted;
    }

    Wish wishOfAProcess(SimRelease release) {
        if (!wanted || release.featureLevel() < FeatureLevels.NEWEST || mixed && dice.chance(0.25)) {
            return Wish.NEVER;
        }
        return mixed && dice.chance(0.3) ? Wish.IN_NEW_GROUPS : Wish.ALWAYS;
    }

    @Override
    public String toString() {
        return !wanted ? "no spare" : mixed ? "a spare for some" : "a spare";
    }
}
