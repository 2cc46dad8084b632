package dev.handover.replication.register.internal;

import org.jspecify.annotations.Nullable;

/**
 * A change of a register. It may be applied several times, to different values, until the result of one time is stored.
 * It must therefore not have effects of its own.
 *
 * @param <T> what the caller learns
 */
@FunctionalInterface
public interface RegisterChange<T> {
    /** Returns what becomes of the present value. */
    Decision<T> apply(Register present);

    /**
     * What becomes of a value.
     *
     * @param store whether there is a new value; otherwise the present one stays, and is confirmed
     * @param content the new value; null deletes
     * @param result what the caller learns when that is stored
     */
    record Decision<T>(boolean store, byte @Nullable [] content, T result) {
        /** Stores a new value. */
        public static <T> Decision<T> store(byte @Nullable [] content, T result) {
            return new Decision<>(true, content, result);
        }

        /** Leaves the present value. */
        public static <T> Decision<T> keep(T result) {
            return new Decision<>(false, null, result);
        }
    }

    /** Name of the register that holds the present list of voters. */
    String LIST = "list";

    /** Returns a change that leaves the value, and has it accepted by all voters that answer. */
    static RegisterChange<Boolean> confirm() {
        return present -> Decision.keep(true);
    }

    /** Returns the change that stores the next list of voters, or finds the one that was stored instead (V10). */
    static RegisterChange<VoterList> list(VoterList next) {
        return present -> {
            byte[] content = present.content();
            VoterList stored = content == null ? null : VoterList.of(content);
            return stored != null && stored.number() >= next.number()
                    ? Decision.keep(stored)
                    : Decision.store(next.toBytes(), next);
        };
    }
}
