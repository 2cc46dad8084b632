package dev.handover.replication.database.internal;

import dev.handover.logging.internal.Loggers;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Records the identity of the database in the table, and reports when the rows are found in another one. That only
 * causes a warning, because a restore after a disaster looks the same as a copy. Any thread.
 */
public final class DatabaseOrigin {
    /** Ends each message about a copy. */
    public static final String ADVICE = "See \"A copy of the database\" in docs/operations/runbook.md";

    private static final Logger LOG = Loggers.of("dev.handover.replication.database");
    private static final String REGISTER = "origin";
    /** No name of a database contains it. */
    private static final String SEPARATOR = "\0";
    /** For this time after the first start in another database, it counts as a copy, and each start says so. */
    private static final long COPY_MILLIS = TimeUnit.DAYS.toMillis(1);

    /**
     * The content of the register.
     *
     * @param earlier the database from which the rows came; empty if they were always in this one
     * @param movedMillis when a node has first used the rows in this database
     */
    private record Stored(DatabaseIdentity identity, String earlier, long movedMillis) {
        static @Nullable Stored of(Register register) {
            byte[] content = register.content();
            if (content == null) {
                return null;
            }
            String[] fields = new String(content, StandardCharsets.UTF_8).split(SEPARATOR, -1);
            if (fields.length < 4) { // a later release may add more
                throw new IllegalArgumentException("the row '" + REGISTER + "' cannot be read; delete it");
            }
            return new Stored(new DatabaseIdentity(fields[0], fields[1]), fields[2], Long.parseLong(fields[3]));
        }

        byte[] toBytes() {
            return String.join(SEPARATOR, identity.name(), identity.server(), earlier, String.valueOf(movedMillis))
                    .getBytes(StandardCharsets.UTF_8);
        }

        boolean hasOtherName() {
            return !earlier.startsWith(new DatabaseIdentity(identity.name(), "").toString());
        }

        boolean isCopy(long nowMillis) {
            return !earlier.isEmpty() && nowMillis - movedMillis < COPY_MILLIS;
        }
    }

    private final DatabaseRegisters registers;

    /** Creates the check for the table of these registers. */
    public DatabaseOrigin(DatabaseRegisters registers) {
        this.registers = registers;
    }

    /** Asks the database for its identity. */
    public CompletableFuture<DatabaseIdentity> identity() {
        return registers.execute(StoreTable::identity, identity -> {});
    }

    private static Stored next(@Nullable Stored stored, DatabaseIdentity here, long nowMillis) {
        if (stored == null) {
            return new Stored(here, "", 0);
        }
        return stored.identity.differsFrom(here) ? new Stored(here, stored.identity.toString(), nowMillis) : stored;
    }

    /**
     * Returns whether the rows have recently come from a database or schema with another name. Another server proves
     * nothing, because {@code pg_upgrade} gives the original a new identifier. Changes nothing.
     */
    public CompletableFuture<Boolean> isCopy() {
        return registers.clockMillis().thenCompose(nowMillis -> identity()
                .thenCombine(registers.read(REGISTER), (here, register) -> next(Stored.of(register), here, nowMillis))
                .thenApply(stored -> stored.isCopy(nowMillis) && stored.hasOtherName()));
    }

    /** Records the identity, and warns of a copy. */
    CompletableFuture<?> record(long nowMillis) {
        return identity()
                .thenCompose(here -> here.equals(DatabaseIdentity.UNKNOWN)
                        ? CompletableFuture.completedFuture(next(null, here, nowMillis))
                        : registers.<Stored>change(REGISTER, register -> {
                            Stored stored = Stored.of(register);
                            Stored next = next(stored, here, nowMillis);
                            return next.equals(stored) ? Decision.keep(next) : Decision.store(next.toBytes(), next);
                        }))
                .thenAccept(stored -> {
                    if (stored.isCopy(nowMillis)) {
                        LOG.warn(
                                "the database {} is a copy of the database {}, and the cluster continues with the"
                                        + " state of that one, including its sessions, cached values and locks. After"
                                        + " a restore, a move or an upgrade, that is right. For another environment,"
                                        + " stop the instances and run 'ha-admin store reset-copy'. {}",
                                stored.identity,
                                stored.earlier,
                                ADVICE);
                    }
                });
    }
}
