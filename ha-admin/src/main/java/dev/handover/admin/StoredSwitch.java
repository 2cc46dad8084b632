package dev.handover.admin;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.event.HaEvent.SwitchStep;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The record of a blue-green service. It is read from the store, so no instance is needed. */
final class StoredSwitch {
    private static final String HISTORY = "history.";

    private final Properties fields = new Properties();
    private final List<Step> history = new ArrayList<>();

    /** A line of the history. */
    record Step(long number, SwitchStep step, String from, String to, String live, String reason) {
        /** Returns the words with which an instance begins its answer in this step. */
        String headline() {
            return live + " is live; switch to " + to + ": " + step + ", ";
        }
    }

    /** @throws IOException if the content is damaged */
    StoredSwitch(byte[] content) throws IOException {
        try {
            fields.load(new StringReader(new String(content, StandardCharsets.UTF_8)));
            for (String key : fields.stringPropertyNames()) {
                if (key.startsWith(HISTORY)) {
                    String[] parts = text(key).split("\\|", 7);
                    if (parts.length != 7) {
                        throw new IllegalArgumentException(key + " does not have 7 parts");
                    }
                    history.add(new Step(
                            Long.parseLong(key.substring(HISTORY.length())),
                            SwitchStep.valueOf(parts[1]),
                            parts[2],
                            parts[3],
                            parts[4],
                            parts[6].substring(parts[6].indexOf(' ') + 1)));
                }
            }
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "the record of the service cannot be read (" + e.getMessage()
                            + "); use the ha-admin of the instances' release",
                    e);
        }
        history.sort(Comparator.comparingLong(Step::number));
    }

    static StoredSwitch read(ConfigurationStore store, String service) throws IOException {
        return new StoredSwitch(Store.answer(store.records().read("blue-green:" + service), store)
                .orElseThrow(() -> new IOException("there is no blue-green service " + service
                        + "; check --service, and that the instances have a colour."
                        + " Deploy the first version with --deploy and --to"))
                .content());
    }

    private String text(String key) {
        return fields.getProperty(key, "");
    }

    private long number(String key, long absent) {
        return text(key).matches("[0-9]{1,15}") ? Long.parseLong(text(key)) : absent;
    }

    String live() {
        return text("live");
    }

    List<Step> history() {
        return history;
    }

    Optional<Step> last() {
        return history.stream().reduce((earlier, later) -> later);
    }

    Optional<Step> open() {
        return last().filter(step -> !step.step.isLast());
    }

    long lastNumber() {
        return last().map(Step::number).orElse(0L);
    }

    Duration bakeTime() {
        return Duration.ofMillis(number("plan.bakeMillis", 0));
    }

    /** Returns the steps that the plan holds for an approval, and that have none yet. */
    List<String> approvals() {
        List<String> approved = List.of(text("switch.approved").split(",", -1));
        return Stream.of(text("plan.holdBefore").split(",", -1))
                .filter(step -> !step.isEmpty() && !approved.contains(step))
                .toList();
    }

    /** Returns the time-out of the present step; for the bake, the one that applies with new errors. */
    Duration timeout() {
        String step = text("switch.step");
        return Duration.ofMillis(Math.max(
                number("plan.millis." + step, 3 * bakeTime().toMillis()),
                step.equals(SwitchStep.BAKE.name()) ? number("plan.errorMillis", 0) : 0));
    }

    /** Returns how long the present step can take, even if another instance has to begin it again. */
    Duration longestStep() {
        return timeout()
                .multipliedBy(2)
                .plusMillis(text("plan.holdBefore").isEmpty() ? 0 : number("plan.approvalMillis", 0))
                .plusMinutes(1);
    }

    /** Returns the colour that was live or tried last, besides the live one; null if there is no obvious one. */
    @Nullable
    String idle() {
        String live = text("live");
        return history.stream()
                .flatMap(step -> Stream.of(step.from, step.to))
                .filter(colour -> !colour.equals(live))
                .reduce((earlier, later) -> later)
                .orElse(Map.of("blue", "green", "green", "blue").get(live));
    }

    /** Adds the state of the service, and of the switch to which the step belongs. */
    CommandResult describe(CommandResult into, @Nullable Step shown) {
        into.with("live", text("live"))
                .with("idle", idle())
                .withFields("generation", number("generation", 0))
                .with("wanted", fields.getProperty("wanted.colour"))
                .with("wantedVersion", fields.getProperty("wanted.version"));
        List<String> rejected = Stream.of(text("versions.rejected").split(",", -1))
                .filter(one -> !one.isEmpty())
                .toList();
        into.with("lastRejected", rejected.subList(Math.max(0, rejected.size() - 3), rejected.size()));
        if (shown == null) {
            return into;
        }
        into.withFields("from", shown.from)
                .withFields("to", shown.to)
                .withFields("toVersion", shown.number == lastNumber() ? text("switch.toVersion") : null)
                .withFields("step", shown.step)
                .withFields("outcome", shown.step.isLast() ? shown.step : null)
                .withFields("reason", shown.reason);
        for (int place = history.indexOf(shown);
                place > 0 && !history.get(place - 1).step.isLast();
                place--) {
            if (history.get(place).step == SwitchStep.COMMIT && history.get(place - 1).step == SwitchStep.BAKE) {
                into.with("comparison", history.get(place).reason);
            }
        }
        return into;
    }
}
