package dev.handover.continuity;

import dev.handover.GroupId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of drills in a cluster. Later releases may add components.
 *
 * @param stopped whether a person has stopped all drills and automatic actions
 * @param missed group whose drill was not passed and has to be acknowledged; null for none
 * @param obstacles why no drill may begin now, each with the remedy; empty if one may
 */
public record DrillStatus(boolean stopped, @Nullable GroupId missed, List<String> obstacles) {
    /** Copies the list. */
    public DrillStatus {
        obstacles = List.copyOf(obstacles);
    }
}
