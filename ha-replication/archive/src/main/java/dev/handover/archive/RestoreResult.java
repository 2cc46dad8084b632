package dev.handover.archive;

import dev.handover.Configuration;
import dev.handover.NodeId;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The result of a restore. A later release may add components.
 *
 * @param node node that has to start first
 * @param dataDirectory its data directory
 * @param configuration new configuration of the group
 * @param loss what is lost
 * @param took how long the restore took
 */
public record RestoreResult(
        NodeId node, Path dataDirectory, Configuration configuration, RestoreLoss loss, Duration took) {}
