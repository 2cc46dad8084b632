package dev.handover.replication.internal.outbox;

import dev.handover.replication.Outbox;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives the node the parts of an {@link Outbox}, which are no part of its public API. */
public final class OutboxParts {

    private static volatile @Nullable Function<Outbox, OutboxDelivery> access;

    private OutboxParts() {}

    /** Called by {@link Outbox} when that class is initialized, and therefore before an outbox exists. */
    public static void install(Function<Outbox, OutboxDelivery> function) {
        access = function;
    }

    public static OutboxDelivery delivery(Outbox outbox) {
        return Objects.requireNonNull(access, "access").apply(outbox);
    }

    public static OutboxState state(Outbox outbox) {
        return delivery(outbox).state();
    }
}
