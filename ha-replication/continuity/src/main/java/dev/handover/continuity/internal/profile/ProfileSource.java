package dev.handover.continuity.internal.profile;

import dev.handover.continuity.Profiles;
import dev.handover.continuity.internal.risk.ClusterFacts;
import java.util.Optional;

/** Provides the state of a cluster to {@link Profiles}. */
public interface ProfileSource {
    /** Returns the present state. May wait. */
    ClusterFacts facts();

    /** Returns the state that was read last, without waiting; empty if there is none. */
    Optional<ClusterFacts> knownFacts();

    /** Returns whether there are facts, or will be after the first read. */
    default boolean isOn() {
        return true;
    }

    /** Returns whether the known facts are as recent as regular reads would keep them. */
    default boolean isCurrent() {
        return true;
    }

    Contributions contributions();

    void changed();
}
