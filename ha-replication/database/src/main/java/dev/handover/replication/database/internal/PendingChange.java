package dev.handover.replication.database.internal;

import dev.handover.internal.Environment;
import dev.handover.replication.register.internal.InDoubtException;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterChange;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A change of a register, from its first application to a value until its outcome is known. */
final class PendingChange<T> {
    final String name;
    final CompletableFuture<T> future;
    private final RegisterChange<T> change;
    private final Environment environment;
    private boolean begun;
    /** What is to be stored; null while the change needs a value to be applied to. */
    private StoreTable.@Nullable Write write;

    private @Nullable T result;
    /** Whether the write was sent, and may have been stored or may still be. */
    private boolean inDoubt;

    private boolean needsRead = true;

    PendingChange(Environment environment, String name, RegisterChange<T> change, CompletableFuture<T> future) {
        this.environment = environment;
        this.name = name;
        this.change = change;
        this.future = future;
    }

    /** Applies the change to the last known value, once. Only a write can follow from that, which checks the value. */
    void begin(KnownRows known) {
        if (!begun) {
            begun = true;
            Row row = known.get(name);
            if (row != null && row.isComplete()) {
                apply(row.register(), false);
            }
        }
    }

    /** Returns the write to send; null if the register must be read first. */
    StoreTable.@Nullable Write write() {
        return needsRead ? null : write;
    }

    private void apply(Register present, boolean fresh) {
        Decision<T> decision;
        try {
            decision = change.apply(present);
        } catch (RuntimeException e) {
            if (fresh) {
                future.completeExceptionally(e);
            }
            return;
        }
        if (decision.store()) {
            long stamp = environment.randomUuid().getLeastSignificantBits(); // never 0, the stamp of no row
            write = new StoreTable.Write(name, present.version(), present.change(), stamp, decision.content());
            result = decision.result();
            needsRead = false;
        } else if (fresh) {
            future.complete(decision.result());
        }
    }

    /** Takes the value from a read that began after the request and all its writes; returns whether it is its own. */
    boolean read(Register present) {
        StoreTable.Write sent = write;
        if (inDoubt && sent != null) {
            if (present.change() == sent.stamp()) {
                stored();
                return true;
            }
            if (present.change() == sent.baseStamp() && present.version() == sent.baseVersion()) {
                needsRead = false; // the same write again: only one of the two can be stored
                return false;
            }
            if (present.version() != sent.baseVersion() + 1) {
                future.completeExceptionally(new InDoubtException(
                        "the outcome of a change of '" + name + "' is not known, because others have followed it"));
                return false;
            }
            inDoubt = false; // another change has taken its place
        }
        write = null;
        apply(present, true);
        return false;
    }

    /** The write is stored. */
    void stored() {
        future.complete(result);
    }

    /** The write was not stored by this statement, or, if {@code unknown}, may have been. */
    void notStored(boolean unknown) {
        inDoubt |= unknown;
        needsRead = true;
    }
}
