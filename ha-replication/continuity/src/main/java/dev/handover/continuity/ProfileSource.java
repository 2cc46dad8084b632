package dev.handover.continuity;

import java.util.Optional;

/** Provides the state of a cluster to {@link Profiles}. */
interface ProfileSource {
    /** Returns the present state. May wait. */
    ClusterFacts facts();

    /** Returns the state that was read last, without waiting; empty if there is none. */
    Optional<ClusterFacts> knownFacts();

    Contributions contributions();

    void changed();
}
