package dev.handover.ops;

import dev.handover.archive.internal.cluster.BackupNotes;
import dev.handover.coordination.Member;
import dev.handover.coordination.MemberAttributes;
import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads the {@link BackupNotes} of disposable nodes, and adds this release. Any thread. */
final class BackupRecord {
    private final HaNode node;
    private final Refresh noting;
    private volatile BackupNotes notes = BackupNotes.NONE;
    private volatile BackupNotes.@Nullable Release start;
    private volatile boolean isNoted;

    BackupRecord(HaNode node, Environment environment) {
        this.node = node;
        noting = new Refresh(environment, Duration.ofSeconds(2), this::storeStart);
    }

    /** Returns this node's attributes; nothing until it is announced, or if it is not disposable. */
    private Optional<Map<String, String>> attributesIfDisposable() {
        return node.members().stream()
                .filter(member -> member.node().equals(node.id()))
                .map(Member::attributes)
                .filter(attributes -> "true".equals(attributes.get(MemberAttributes.DISPOSABLE)))
                .findFirst();
    }

    CompletableFuture<?> read() {
        return attributesIfDisposable().isEmpty()
                ? CompletableFuture.completedFuture(true)
                : BackupNotes.read(node.records()).thenAccept(found -> notes = found);
    }

    /** Returns the oldest time that can be restored; null if it is not known. */
    @Nullable
    Instant since() {
        return notes.since();
    }

    /**
     * Tries to store the start of this instance, until that has succeeded.
     *
     * @param version empty for the one in the node's attributes
     */
    void noteStart(String version, Instant at) {
        String known = isNoted
                ? ""
                : attributesIfDisposable()
                        .map(own -> version.isEmpty() ? own.getOrDefault(MemberAttributes.VERSION, "") : version)
                        .orElse("");
        if (!known.isEmpty()) {
            start = new BackupNotes.Release(at, known);
            noting.demand();
        }
    }

    private CompletableFuture<?> storeStart() {
        BackupNotes.Release own = start;
        return own == null
                ? CompletableFuture.completedFuture(true)
                : BackupNotes.change(node.records(), stored -> stored.started(own.version(), own.at()))
                        .thenRun(() -> isNoted = true);
    }
}
