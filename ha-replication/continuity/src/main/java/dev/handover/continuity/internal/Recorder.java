package dev.handover.continuity.internal;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Dependencies;
import dev.handover.continuity.Dependency;
import dev.handover.continuity.DrillOptions;
import dev.handover.continuity.internal.audit.EvidenceScope;
import dev.handover.continuity.internal.failover.ColourOutages;
import dev.handover.continuity.internal.support.DrillHost;
import dev.handover.continuity.internal.support.ProfileHost;
import dev.handover.coordination.RecordStore;
import dev.handover.event.HaEvent;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a node reports to the recorder of its failovers and incidents. Any thread; no call waits for the store. */
public interface Recorder extends Consumer<HaEvent>, Continuity.Source, AutoCloseable {
    /** Sets where the node's logs and its configuration store are found, for its {@link Dependencies}. */
    void dependsOn(Supplier<List<Dependency>> own);

    /**
     * Sets the reads that measure how long callers are not served.
     *
     * @param value starts a read that only the present leader of the group can confirm; returns null if this node has
     *     not joined the group
     */
    void readsWith(Function<GroupId, @Nullable CompletableFuture<?>> value);

    /**
     * Sets the description of this node for its records, and the key that signs them. Call it before {@link #start}.
     */
    void describe(EvidenceScope scope);

    /**
     * Notes that this node and the others of its groups never return after their end. Call it before {@link #start}.
     */
    void disposable();

    /** Sets the source of the time since a node's last sign of life in the store. Call it before {@link #start}. */
    void silenceFrom(Function<NodeId, CompletableFuture<Duration>> source);

    /** Sets the source of the setting with which the store can lose commits. Call it before {@link #start}. */
    void unsafeSettingFrom(Supplier<@Nullable String> source);

    /** Sets the clock that this node compares with those of the others. Call it before {@link #start}. */
    void clock(LongSupplier millis);

    /**
     * Postpones the profile, the comparison of the clocks and the reports of incidents until the future is complete, so
     * that they do not delay the node's start. Call it before {@link #start}.
     */
    void notBefore(CompletableFuture<?> future);

    /** Starts to record. Has no effect if the store keeps no records. */
    void start(Supplier<RecordStore> store);

    /** Allows drills and actions on this node. Call it after {@link #start}. Has no effect if nothing is recorded. */
    void drillWith(DrillHost host, DrillOptions options);

    /** Publishes the profile of this node. Call it after {@link #start}. Has no effect if nothing is recorded. */
    void profileWith(ProfileHost host);

    /** Interrupts drills and actions, because the node begins to close. */
    void endDrills();

    /** Switches the recorder off, for the given reason. */
    void off(String reason);

    /** Reports that the process was paused for the given time, until now. */
    void paused(Duration time);

    /** Adds nodes that are already connected. A group that is joined later gets no events for these connections. */
    void connected(Collection<NodeId> nodes);

    /**
     * Reports that a replica of this node applies the first entry of a leadership, possibly again after a restart. This
     * runs during a failover, so it must not use lambdas.
     *
     * @param index index of the entry
     * @param timestamp the new leader's clock
     * @param reason reason of the epoch, in ASCII
     * @param knownIndex index up to which the replica had applied the log before
     */
    void led(GroupId group, long epoch, long index, long timestamp, byte[] reason, long knownIndex);

    /** Returns where blue-green services report their live instances. */
    ColourOutages colours();

    /** Reports that the node has left the group. */
    void left(GroupId group);

    @Override
    void close();
}
