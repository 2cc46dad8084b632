package dev.handover.replication.register.internal;

import static dev.handover.coordination.ConfigurationStore.NOT_EXISTING;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.StoreRefusedException;
import dev.handover.coordination.VersionedConfiguration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** The part of a {@link ConfigurationStore} that keeps groups, each in a register of its own. Any thread. */
public final class RegisterGroups {
    /** A request that has waited for so long is not repeated, because it has a time limit. */
    private static final long REPEATED_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A constant, because a node's first compare-and-set may be that of a failover, which must not link a lambda. */
    private static final Function<Throwable, CasOutcome> IN_DOUBT = RegisterGroups::inDoubt;

    private final Registers registers;
    private final UUID process;

    /** Creates the groups of a store. {@code process} identifies this process in boot records. */
    public RegisterGroups(Registers registers, UUID process) {
        this.registers = registers;
        this.process = process;
    }

    /** Returns the cause of a failed stage, or the checked exception that a change has wrapped. */
    public static Throwable cause(Throwable failure) {
        boolean wraps = failure instanceof CompletionException || failure instanceof UncheckedIOException;
        return wraps && failure.getCause() != null ? cause(failure.getCause()) : failure;
    }

    static String reason(Throwable failure) {
        return String.valueOf(cause(failure).getMessage());
    }

    /** Implements {@link ConfigurationStore#read}. */
    public CompletableFuture<Optional<VersionedConfiguration>> read(GroupId group) {
        String name = GroupRecord.name(group);
        return registers.read(name).thenCompose(found -> {
            try {
                return CompletableFuture.completedFuture(Optional.ofNullable(GroupRecord.configuration(found)));
            } catch (IllegalArgumentException e) {
                return CompletableFuture.failedFuture(
                        new StoreRefusedException("register " + name + " cannot be read: " + e.getMessage(), e));
            }
        });
    }

    /** Implements {@link ConfigurationStore#compareAndSet}. */
    public CompletableFuture<CasOutcome> compareAndSet(GroupId group, int expectedVersion, Configuration next) {
        if (expectedVersion < NOT_EXISTING) {
            throw new IllegalArgumentException("expected version " + expectedVersion + " of group " + group
                    + " is below " + NOT_EXISTING + "; use the version that was read, or NOT_EXISTING");
        }
        return registers
                .change(GroupRecord.name(group), GroupRecord.compareAndSet(expectedVersion, next))
                .exceptionally(IN_DOUBT);
    }

    /** A refusal stays a failure, so that the node reports it as one. */
    private static CasOutcome inDoubt(Throwable failure) {
        if (cause(failure) instanceof StoreRefusedException refusal) {
            throw new CompletionException(refusal);
        }
        return new CasOutcome.InDoubt(reason(failure));
    }

    /** Implements {@link ConfigurationStore#watch}. */
    public Registration watch(GroupId group, Consumer<VersionedConfiguration> listener) {
        return registers.watch(GroupRecord.name(group), register -> {
            VersionedConfiguration found = GroupRecord.configuration(register);
            if (found != null) {
                listener.accept(found);
            }
        });
    }

    /** Implements {@link ConfigurationStore#recordBoot}. */
    public CompletableFuture<Long> recordBoot(GroupId group, ReplicaId replica, long bootCounter) {
        checkBootCounter(replica, bootCounter);
        return recordBoot(group, replica, bootCounter, registers.environment().nanoTime());
    }

    /** Refuses a boot counter that no start can have. */
    public static void checkBootCounter(ReplicaId replica, long bootCounter) {
        if (bootCounter < 1) {
            throw new IllegalArgumentException(
                    "boot counter " + bootCounter + " of replica " + replica + " is below 1; the first start is 1");
        }
    }

    /** Repeats a request whose result was hidden by those of others: the same process gets the same answer again. */
    private CompletableFuture<Long> recordBoot(GroupId group, ReplicaId replica, long bootCounter, long begunNanos) {
        return registers
                .change(GroupRecord.name(group), GroupRecord.recordBoot(replica, bootCounter, process))
                .handle((before, failure) -> {
                    if (failure == null) {
                        return CompletableFuture.completedFuture(before);
                    }
                    boolean again = cause(failure) instanceof InDoubtException
                            && registers.environment().nanoTime() - begunNanos < REPEATED_NANOS;
                    return again
                            ? recordBoot(group, replica, bootCounter, begunNanos)
                            : CompletableFuture.<Long>failedFuture(cause(failure));
                })
                .thenCompose(answer -> answer);
    }

    /** Implements {@link ConfigurationStore#startedNodes}. */
    public CompletableFuture<SortedSet<NodeId>> startedNodes(GroupId group) {
        return registers.read(GroupRecord.name(group)).thenApply(GroupRecord::startedNodes);
    }

    /** Implements {@link ConfigurationStore#bootCounters}. */
    public CompletableFuture<Map<ReplicaId, Long>> bootCounters(GroupId group) {
        return registers.read(GroupRecord.name(group)).thenApply(GroupRecord::bootCounters);
    }

    /** Implements {@link ConfigurationStore#groups}. */
    public CompletableFuture<List<GroupId>> groups() {
        return registers
                .names(GroupRecord.prefix())
                .thenApply(names -> names.stream().map(GroupRecord::group).toList());
    }

    /** Implements {@link ConfigurationStore#forget}. */
    public CompletableFuture<List<String>> forget(GroupId group, int expectedVersion) {
        String name = GroupRecord.name(group);
        return registers.change(name, GroupRecord.forget(expectedVersion)).thenCompose(result -> switch (result) {
            case DONE -> CompletableFuture.completedFuture(List.of(name));
            case NOTHING -> CompletableFuture.completedFuture(List.of());
            case REFUSED ->
                CompletableFuture.failedFuture(
                        new IOException(
                                "group " + group
                                        + " has changed while it was to be removed: has one of its nodes started? Nothing was removed"));
        });
    }
}
