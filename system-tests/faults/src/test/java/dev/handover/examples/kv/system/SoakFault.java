package dev.handover.examples.kv.system;

import java.time.Duration;

/** What a {@link Soak} does to a cluster. */
enum SoakFault {
    KILL("process killed", true),
    KILL_ALL("all killed at once", false),
    STOP("orderly stop", true),
    SHORT_PAUSE("pause below the time-out", true),
    PAUSE("pause above the time-out", true),
    TRANSFER("transfer of leadership", true),
    ZOOKEEPER_KILL("ZooKeeper killed", true),
    ZOOKEEPER_PAUSE("ZooKeeper stands still", true),
    VOTERS_AWAY("two of three voters away", false),
    CUT("cut off from all", true),
    CUT_FROM_PEERS("cut off from its peers", true),
    CUT_FROM_ZOOKEEPER("cut off from ZooKeeper", true),
    ONE_WAY("links cut one way, at random", false),
    SLOW("slow, lossy link", false),
    DISK_FULL("disk full", false),
    DISK_STALLED("disk stands still", false),
    DAMAGE("files damaged while stopped", true),
    DAMAGE_JOURNAL("journal damaged after a kill", true),
    DAMAGE_VOTER("voter's file damaged while stopped", true),
    WIPE("disk replaced", true),
    ROLLBACK("directory rolled back", true),
    ROLLBACK_VOTER("voter's file rolled back", true);

    /**
     * Multiplies the failure timeout of the nodes and the bounds of the test. On an overloaded machine, an fsync can
     * take longer than the default timeout, and the in-sync sets then change all the time without any fault.
     */
    static final int SLOWER = Math.max(1, Integer.getInteger("handover.soak.slower", 1));

    static final int FAILURE_TIMEOUT_MILLIS = 500 * SLOWER;

    /** Alone and with everybody in sync before it, such a fault stops writes for no longer. */
    static final Duration GAP = SystemTest.TAKE_OVER.multipliedBy(SLOWER);

    private final String label;
    private final boolean bounded;

    SoakFault(String label, boolean bounded) {
        this.label = label;
        this.bounded = bounded;
    }

    String label() {
        return label;
    }

    /** Whether writes go on within {@link #GAP} though it lasts. */
    boolean isBounded() {
        return bounded;
    }

    /** Whether replicas may stop themselves for it (R15). */
    boolean concernsDisk() {
        return this == DISK_FULL || this == DISK_STALLED;
    }

    boolean needsNetwork() {
        return this == CUT || this == CUT_FROM_PEERS || this == CUT_FROM_ZOOKEEPER || this == ONE_WAY || this == SLOW;
    }

    /** Returns whether it can happen with this store. */
    boolean fits(SoakStore store) {
        return switch (this) {
            case ZOOKEEPER_KILL, ZOOKEEPER_PAUSE, CUT_FROM_ZOOKEEPER -> store == SoakStore.ZOOKEEPER;
            case VOTERS_AWAY, DAMAGE_VOTER, ROLLBACK_VOTER -> store == SoakStore.VOTERS;
            default -> true;
        };
    }

    /** Whether it takes away a copy of the data, or a voter's file. */
    boolean damages() {
        return this == DAMAGE
                || this == DAMAGE_JOURNAL
                || this == DAMAGE_VOTER
                || this == WIPE
                || this == ROLLBACK
                || this == ROLLBACK_VOTER;
    }
}
