package dev.handover.examples.kv.system;

import java.util.Locale;

/** What keeps the configuration of groups in a {@link Soak}. */
enum SoakStore {
    /** One ZooKeeper process beside the servers. */
    ZOOKEEPER("ZooKeeper"),
    /** The three servers themselves. */
    VOTERS("voters");

    static final String PROPERTY = "handover.soak.store";

    private final String label;

    SoakStore(String label) {
        this.label = label;
    }

    /** Returns the store that a value of {@link #PROPERTY} names. */
    static SoakStore named(String name) {
        for (SoakStore store : values()) {
            if (store.name().toLowerCase(Locale.ROOT).equals(name)) {
                return store;
            }
        }
        throw new IllegalArgumentException("-D" + PROPERTY + "=" + name + " is unknown; write voters or zookeeper");
    }

    String label() {
        return label;
    }
}
