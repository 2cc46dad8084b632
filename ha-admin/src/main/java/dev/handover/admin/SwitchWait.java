package dev.handover.admin;

import dev.handover.admin.StoredSwitch.Step;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.time.Duration;

/** Follows a switch in the store and shows its progress. It outlasts instances, and outages of the store. */
record SwitchWait(ConfigurationStore store, String service, Output output) {
    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration REMINDER = Duration.ofSeconds(10);

    /** The record in which a switch has ended, and its final step. */
    record End(StoredSwitch record, Step step) {}

    /**
     * Returns the first end of a switch to the colour from that line of the history on.
     *
     * @throws IOException if a step takes longer than the plan allows
     */
    End await(StoredSwitch known, long first, String colour) throws IOException {
        Environment environment = Environment.ofHolder(store);
        StoredSwitch record = known;
        long shown = first - 1;
        long changedNanos = environment.nanoTime();
        long reminders = 0;
        String trouble = "";
        while (true) {
            for (Step step : record.history()) {
                if (step.number() > shown) {
                    shown = step.number();
                    changedNanos = environment.nanoTime();
                    reminders = 0;
                    output.say(step.step() + ", " + step.live() + " is live: " + step.reason());
                    if (step.step().isLast() && step.to().equals(colour)) {
                        return new End(record, step);
                    }
                }
            }
            Duration waited = Duration.ofNanos(environment.nanoTime() - changedNanos);
            if (waited.compareTo(record.longestStep()) > 0) {
                throw new IOException("the switch has made no progress for " + waited.toSeconds()
                        + " s, and may still go on" + trouble
                        + "; check that instances run, and ask with 'switch --service " + service + "'");
            } else if (waited.dividedBy(REMINDER) > reminders) {
                reminders = waited.dividedBy(REMINDER);
                output.say(progress(record, waited) + trouble);
            }
            pause(environment, POLL);
            try {
                record = StoredSwitch.read(store, service);
                trouble = "";
            } catch (IOException e) {
                trouble = "; " + e.getMessage();
            }
        }
    }

    private String progress(StoredSwitch record, Duration waited) {
        SwitchStep step = record.last().map(Step::step).orElse(SwitchStep.PREPARE);
        String bake = " of at least " + record.bakeTime().toSeconds() + " s";
        if (waited.compareTo(record.bakeTime()) > 0) {
            bake += "; a doubt can prolong it to " + record.timeout().toSeconds() + " s, and 'switch --service "
                    + service + "' names it";
        }
        return step + " for " + waited.toSeconds() + " s"
                + (step == SwitchStep.BAKE ? bake : "")
                + (record.approvals().isEmpty() ? "" : "; " + record.approvals() + " will need --approve");
    }

    static void pause(Environment environment, Duration time) throws IOException {
        Pause.sleep(environment, time, "interrupted; a switch that has begun goes on");
    }
}
