package dev.handover.breakers.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.evidence.internal.FlatJson;
import dev.handover.guard.internal.BreakerSwitch;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads and changes the record of all switches. It has a line with its format and a nonce, and a JSON object for each
 * switch. Nothing blocks. Any thread.
 *
 * @param lastKnown the switches with which a change continues if the record is damaged
 */
public record SwitchStore(RecordStore records, Environment environment, Supplier<Collection<BreakerSwitch>> lastKnown) {
    /** The duration of a switch without an end. */
    public static final String NO_END = "until-resumed";

    static final String NAME = "breaker-switches";

    private static final Logger LOG = Loggers.of(SwitchStore.class);
    private static final String FORMAT = "handover breaker switches 1 ";
    private static final int MAX_CONFLICTS = 20;
    private static final int MAX_USER = 200;
    private static final Map<Character, ChronoUnit> UNITS =
            Map.of('s', ChronoUnit.SECONDS, 'm', ChronoUnit.MINUTES, 'h', ChronoUnit.HOURS, 'd', ChronoUnit.DAYS);

    /**
     * Returns a switch that begins now.
     *
     * @param duration such as {@code 30m}; null or {@link #NO_END} for a switch without an end
     * @throws IllegalArgumentException if the duration is not valid
     */
    public static BreakerSwitch begin(String name, boolean open, @Nullable String duration, String user, Instant now) {
        Instant since = now.truncatedTo(ChronoUnit.MILLIS);
        Instant until = null;
        if (duration != null && !duration.equals(NO_END)) {
            if (!duration.matches("[1-9][0-9]{0,3}[smhd]")) {
                throw new IllegalArgumentException("the duration '" + duration + "' is not valid; give 1 to 9999 with"
                        + " the unit s, m, h or d, such as 30m, or " + NO_END);
            }
            int unit = duration.length() - 1;
            until = since.plus(Long.parseLong(duration.substring(0, unit)), UNITS.get(duration.charAt(unit)));
        }
        return new BreakerSwitch(name, open, user.substring(0, Math.min(user.length(), MAX_USER)), since, until);
    }

    /** Returns the error for a name that no instance has. */
    public static IllegalArgumentException unknown(String name, Collection<String> known) {
        String advice = known.isEmpty() ? "no instance has reported one yet" : "the breakers are " + known;
        return new IllegalArgumentException("there is no breaker '" + name + "'; " + advice);
    }

    /** Returns the stored switches that have not ended. Fails with an {@link IOException}. */
    public CompletableFuture<List<BreakerSwitch>> read() {
        return records.read(NAME).thenCompose(stored -> {
            try {
                return CompletableFuture.completedFuture(withoutEnded(decode(stored), environment.now()));
            } catch (IllegalArgumentException e) {
                return CompletableFuture.failedFuture(new IOException(e.getMessage(), e));
            }
        });
    }

    private static List<BreakerSwitch> withoutEnded(Collection<BreakerSwitch> all, Instant now) {
        return all.stream()
                .filter(one -> one.until() == null || one.until().isAfter(now))
                .toList();
    }

    /**
     * Stores the switch of this name, or removes it if {@code next} is null. Fails with an {@link
     * IllegalArgumentException} if the name is neither known nor switched, and with an {@link IOException} if the store
     * has not confirmed the change.
     */
    public CompletableFuture<Void> change(String name, @Nullable BreakerSwitch next, Set<String> known) {
        return change(name, next, known, MAX_CONFLICTS);
    }

    private CompletableFuture<Void> change(String name, @Nullable BreakerSwitch next, Set<String> known, int attempts) {
        return records.read(NAME).thenCompose(stored -> {
            // Ended switches stay for an hour, so that a wrong clock here does not end those of others.
            List<BreakerSwitch> all = new ArrayList<>(
                    withoutEnded(usable(stored), environment.now().minus(Duration.ofHours(1))));
            if (!all.removeIf(one -> one.name().equals(name)) && !known.contains(name)) {
                throw unknown(name, known);
            } else if (next != null) {
                all.add(next);
            }
            int version = stored.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING);
            return records.compareAndSet(
                            NAME, version, encode(all, environment.randomUuid().toString()))
                    .thenCompose(outcome -> {
                        if (outcome instanceof RecordOutcome.Applied) {
                            return CompletableFuture.completedFuture(null);
                        }
                        return attempts > 1 && outcome instanceof RecordOutcome.Conflict
                                ? change(name, next, known, attempts - 1)
                                : CompletableFuture.failedFuture(new IOException(
                                        "the switch may not be stored (" + outcome + "); it is safe to repeat it"));
                    });
        });
    }

    private Collection<BreakerSwitch> usable(Optional<VersionedRecord> stored) {
        try {
            return decode(stored);
        } catch (IllegalArgumentException e) {
            LOG.warn("{}", e.getMessage());
            return lastKnown.get();
        }
    }

    static byte[] encode(List<BreakerSwitch> all, String nonce) {
        StringBuilder text = new StringBuilder(FORMAT + nonce);
        for (BreakerSwitch one : all) {
            Map<String, @Nullable Object> fields = new TreeMap<>(Map.of("name", one.name(), "open", one.open()));
            fields.putAll(Map.of("user", one.user(), "since", one.since().toEpochMilli()));
            fields.put("until", one.until() == null ? null : one.until().toEpochMilli());
            text.append('\n').append(FlatJson.write(fields));
        }
        return text.toString().getBytes(UTF_8);
    }

    /** @throws IllegalArgumentException if the record is damaged or has another format */
    static List<BreakerSwitch> decode(Optional<VersionedRecord> stored) {
        String text = stored.map(one -> new String(one.content(), UTF_8)).orElse(FORMAT);
        try {
            if (!text.startsWith(FORMAT)) {
                throw new IllegalArgumentException("it does not begin with '" + FORMAT + "'");
            }
            return text.lines()
                    .skip(1)
                    .map(FlatJson::read)
                    .map(SwitchStore::decode)
                    .toList();
        } catch (IllegalArgumentException e) {
            String remedy = ". The next switch or resume replaces it; repeat all switches that are still needed";
            throw new IllegalArgumentException("the record " + NAME + " cannot be read: " + e.getMessage() + remedy, e);
        }
    }

    private static BreakerSwitch decode(Map<String, @Nullable Object> fields) {
        Long until = FlatJson.optional(fields, "until", Long.class);
        return new BreakerSwitch(
                FlatJson.required(fields, "name", String.class),
                FlatJson.required(fields, "open", Boolean.class),
                FlatJson.required(fields, "user", String.class),
                Instant.ofEpochMilli(FlatJson.required(fields, "since", Long.class)),
                until == null ? null : Instant.ofEpochMilli(until));
    }
}
