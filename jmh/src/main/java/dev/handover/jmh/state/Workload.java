package dev.handover.jmh.state;

import dev.handover.jmh.turns.Tally;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** What each thread calls again and again. */
enum Workload {
    PUT("put", "put"),
    COUNTER("counter", "counter"),
    GET("get", "get"),
    MIXED("mixed", "90 % get, 10 % put"),
    COMPUTE("compute", "compute on one key"),
    LOCK("lock", "contended lock"),
    GET_LOCAL("get-local", "get from the own copy"),
    PUT_LARGE("put-large", "put of 1 MB"),
    COMPUTE_OWN("compute-own", "compute on a key for each thread"),
    LOCK_OWN("lock-own", "a lock for each thread");

    static final Values VALUES = Values.of(Integer.getInteger(Values.PROPERTY, Values.DEFAULT_BYTES));
    static final String HOT_KEY = "hot";

    private final String option;
    private final String title;

    Workload(String option, String title) {
        this.option = option;
        this.title = title;
    }

    static Workload named(String name) {
        return Arrays.stream(values())
                .filter(workload -> workload.option.equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("work '" + name + "' is unknown; take one of "
                        + Arrays.stream(values()).map(work -> work.option).toList()));
    }

    String title() {
        return title;
    }

    /** Returns whether each call adds one to the value of {@link #HOT_KEY}. */
    boolean incrementsHotKey() {
        return this == COMPUTE;
    }

    /** Returns the call of a thread, whose name is unique in the deployment. */
    Tally.Call call(Store store, String thread) {
        String ownKey = "own" + thread;
        String ownLock = "lock" + thread;
        return switch (this) {
            case PUT -> () -> store.put(anyKey(), anyValue());
            case PUT_LARGE -> {
                String large = largeValue();
                yield () -> store.put("large" + thread, large);
            }
            case COUNTER -> () -> store.add(1);
            case GET -> () -> check(store.get(anyKey()));
            case MIXED ->
                () -> {
                    if (ThreadLocalRandom.current().nextInt(10) == 0) {
                        store.put(anyKey(), anyValue());
                    } else {
                        check(store.get(anyKey()));
                    }
                };
            case COMPUTE -> () -> store.compute(HOT_KEY, Workload::plusOne);
            case LOCK -> () -> store.lockAndUnlock("lock");
            case GET_LOCAL -> () -> check(store.getLocal(anyKey()));
            case COMPUTE_OWN -> () -> store.compute(ownKey, Workload::plusOne);
            case LOCK_OWN -> () -> store.lockAndUnlock(ownLock);
        };
    }

    static String anyKey() {
        return any(VALUES.keys());
    }

    static String anyValue() {
        return any(VALUES.texts());
    }

    private static String any(List<String> all) {
        return all.get(ThreadLocalRandom.current().nextInt(all.size()));
    }

    /** Random, so that no system gains much from compression. */
    private static String largeValue() {
        byte[] bytes = new byte[750_000];
        ThreadLocalRandom.current().nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static void check(@Nullable String value) {
        Objects.requireNonNull(value, "a key that was written has no value");
    }

    private static String plusOne(@Nullable String old) {
        return Long.toString(old == null ? 1 : Long.parseLong(old) + 1);
    }
}
