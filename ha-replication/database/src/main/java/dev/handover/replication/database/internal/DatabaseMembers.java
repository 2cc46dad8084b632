package dev.handover.replication.database.internal;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.coordination.DuplicateCheck;
import dev.handover.coordination.Member;
import dev.handover.coordination.Membership;
import dev.handover.coordination.internal.NodeIdInUseException;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.register.internal.RegisterGroups;
import dev.handover.replication.register.internal.RegisterRecords;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** The registry of nodes: one row for each, which it renews. Also removes the rows that are no longer needed. */
public final class DatabaseMembers implements Membership {
    private static final Logger LOG = Loggers.of(DatabaseMembers.class);
    private static final long LEAVE_MILLIS = 1000;
    /** Few, because a database that cannot tell its identity must not fail a statement after each poll. */
    private static final int ORIGIN_ATTEMPTS = 3;

    private final DatabaseRegisters registers;
    private final Environment environment;
    private final KnownRows known;
    private final UUID process;
    private final SharedTable sharedTable;
    private final Map<NodeId, UUID> incarnations = new ConcurrentHashMap<>();
    private final List<Consumer<List<Member>>> listeners = new CopyOnWriteArrayList<>();

    // Used on the store's thread:
    private final MemberList list;
    /** The nodes of this process, by the names of their rows. */
    private final SortedMap<String, Announcement> own = new TreeMap<>();

    private long purgeNanos;
    private boolean removing;
    private boolean warned;
    /** The remaining attempts to record the database's identity. */
    private int originAttempts = ORIGIN_ATTEMPTS;

    private boolean recordingOrigin;

    DatabaseMembers(DatabaseRegisters registers, KnownRows known) {
        this.registers = registers;
        this.known = known;
        environment = registers.environment();
        process = environment.randomUuid();
        list = new MemberList(known);
        sharedTable = new SharedTable(registers);
        purgeNanos = environment.nanoTime() + environment.random().nextLong(purgeIntervalNanos());
    }

    private long purgeIntervalNanos() {
        return TimeUnit.MILLISECONDS.toNanos(Timing.REMOVAL_MILLIS);
    }

    @Override
    public CompletableFuture<Void> announce(Member self) {
        return announce(self, other -> CompletableFuture.completedFuture(false));
    }

    @Override
    public CompletableFuture<Void> announce(Member self, DuplicateCheck check) {
        UUID incarnation = incarnations.get(self.node());
        MemberRow row = new MemberRow(incarnation == null ? process : incarnation, incarnation != null, self);
        return onThread(() -> own.computeIfAbsent(
                        MemberRow.name(self.node()), name -> new Announcement(registers, known, row, check))
                .announce(self));
    }

    /** Sets the incarnation in the greetings of a node of this process, before that node is announced. */
    public void greetsAs(NodeId node, UUID incarnation) {
        incarnations.put(node, incarnation);
    }

    /** Returns what is known about the processes that use the same table. */
    public SharedTable sharedTable() {
        return sharedTable;
    }

    /** Renews the row of a node of this process at once. */
    public void renewNow(NodeId node) {
        registers.run(() -> {
            Announcement announcement = own.get(MemberRow.name(node));
            if (announcement != null) {
                announcement.renewNow();
            }
        });
    }

    /**
     * Completes when the node is announced with the group, or has not asked for that. Fails with a {@link
     * NodeIdInUseException} if another process has this id and group.
     */
    public CompletableFuture<Void> undisputed(NodeId node, GroupId group) {
        return onThread(() -> {
            Announcement announcement = own.get(MemberRow.name(node));
            if (announcement == null) {
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<Void> allowed = announcement.undisputed(group).copy();
            if (!allowed.isDone()) {
                Runnable fail = () -> allowed.completeExceptionally(new IOException(
                        registers.isReachable()
                                ? announcement.obstacle()
                                : registers.reachability().detail()));
                environment.timers().after(Timing.REQUEST_NANOS, TimeUnit.NANOSECONDS, () -> registers.run(fail));
            }
            return allowed;
        });
    }

    private CompletableFuture<Void> onThread(Supplier<CompletableFuture<?>> action) {
        CompletableFuture<Void> done = environment.newFuture();
        registers.run(() -> action.get().whenComplete((result, failure) -> {
            if (failure == null) {
                done.complete(null);
            } else {
                done.completeExceptionally(RegisterGroups.cause(failure));
            }
        }));
        if (registers.isClosed()) {
            done.completeExceptionally(new IOException("the store is closed"));
        }
        return done;
    }

    @Override
    public Registration watch(Consumer<List<Member>> listener) {
        AtomicBoolean closed = new AtomicBoolean();
        Consumer<List<Member>> unlessClosed = members -> {
            if (!closed.get()) {
                listener.accept(members);
            }
        };
        registers.run(() -> {
            listeners.add(unlessClosed);
            List<Member> members = list.members();
            if (members != null) {
                Watchers.report(List.of(unlessClosed), members);
            }
        });
        return () -> {
            closed.set(true);
            registers.run(() -> listeners.remove(unlessClosed));
        };
    }

    /** Reads the row of a node that has connected, which may be new or have a new address. */
    public void connected(NodeId peer) {
        registers.changedElsewhere(MemberRow.name(peer));
    }

    /** Removes the row of a node of this process. Waits for that for a moment, if the database answers. */
    public void leave(NodeId node) {
        await(onThread(() -> withdraw(MemberRow.name(node))));
    }

    void leaveAll() {
        await(onThread(() -> CompletableFuture.allOf(
                List.copyOf(own.keySet()).stream().map(this::withdraw).toArray(CompletableFuture<?>[]::new))));
    }

    private CompletableFuture<?> withdraw(String name) {
        Announcement announcement = own.remove(name);
        return announcement == null ? CompletableFuture.completedFuture(null) : announcement.withdraw();
    }

    private void await(CompletableFuture<Void> withdrawn) {
        if (registers.isReachable() && !registers.isCurrent()) {
            CompletableFuture<Void> ended = withdrawn.exceptionally(failure -> {
                LOG.debug("the row of a node is left to expire: {}", failure.toString());
                return null;
            });
            environment.join(environment.timers().completeOnTimeout(ended, null, LEAVE_MILLIS, TimeUnit.MILLISECONDS));
        }
    }

    // ---- on the store's thread

    void turn(long nowNanos) {
        own.values().forEach(announcement -> announcement.turn(nowNanos));
    }

    long nanosUntilDue(long nowNanos) {
        long least = Environment.FOREVER;
        for (Announcement announcement : own.values()) {
            least = Math.min(least, announcement.nanosUntilDue(nowNanos));
        }
        return least;
    }

    void close(IOException cause) {
        own.values().forEach(announcement -> announcement.close(cause));
    }

    /** Removes the row of a node that is gone, or old marks of deleted records. Tools remove nothing. */
    private void tidy() {
        if (own.isEmpty() || removing) {
            return;
        }
        Row gone = list.abandoned();
        long nowNanos = environment.nanoTime();
        if (gone != null && !own.containsKey(gone.name())) {
            remove(table -> table.remove(gone.name(), gone.stamp(), gone.version()), removed -> {
                known.remove(gone.name());
                return removed;
            });
        } else if (nowNanos - purgeNanos >= 0 && list.isSteadyFor(Timing.REMOVAL_MILLIS)) {
            purgeNanos = nowNanos + purgeIntervalNanos();
            remove(table -> table.purge(RegisterRecords.PREFIX, Timing.REMOVAL_MILLIS), count -> false);
        }
    }

    private <T> void remove(KeptConnection.Call<T> call, Predicate<T> continues) {
        removing = true;
        registers
                .execute(call, result -> {
                    removing = false;
                    if (continues.test(result)) {
                        tidy();
                    }
                })
                .exceptionally(failure -> {
                    removing = false;
                    if (failure instanceof DatabaseException statement && statement.isRefusal() && !warned) {
                        warned = true;
                        LOG.warn("rows that are no longer needed cannot be removed: {}", statement.reason());
                    }
                    return null;
                });
    }

    /** Tools record nothing. */
    private void recordOrigin(long nowMillis) {
        if (own.isEmpty() || recordingOrigin || originAttempts == 0) {
            return;
        }
        recordingOrigin = true;
        originAttempts--;
        new DatabaseOrigin(registers)
                .record(nowMillis)
                .whenComplete((done, failure) -> registers.run(() -> {
                    recordingOrigin = false;
                    if (failure == null) {
                        originAttempts = 0;
                    } else if (originAttempts == 0) {
                        LOG.warn(
                                "cannot check whether the database is a copy: {}",
                                RegisterGroups.cause(failure).getMessage());
                    }
                }));
    }

    Dispatcher.MemberRows rows() {
        return new Dispatcher.MemberRows() {
            @Override
            public Collection<String> own() {
                return own.keySet();
            }

            @Override
            public Collection<Announcement> announcements() {
                return own.values();
            }

            @Override
            public void changed() {
                sharedTable.update(known);
                if (list.update()) {
                    Watchers.report(listeners, Objects.requireNonNull(list.members()));
                }
            }

            @Override
            public void polled(long nowMillis) {
                list.polled(nowMillis);
                sharedTable.polled(nowMillis);
                recordOrigin(nowMillis);
                tidy();
            }

            @Override
            public void interrupted(boolean hasLostRows) {
                list.interrupted(hasLostRows);
                if (hasLostRows) {
                    sharedTable.replaced();
                    originAttempts = ORIGIN_ATTEMPTS;
                }
            }
        };
    }
}
