package dev.handover.jobs.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What a leader stores about one schedule, for its successors and for operators. It is stored as lines of text.
 * Released versions expect other words in the record of a job with a catch-up, and ignore lines that they do not know.
 *
 * @param owner the {@link RecordName#own} of its job; empty if a released version has written it
 * @param next when the next run is due by the leader's clock; null if that is not stored
 * @param waiting the latest cron tick that was due and had not begun; null if there was none
 * @param cancelled when the application has cancelled the job on its leader; null if it has not
 */
record ScheduleRecord(
        String owner,
        Leader leader,
        State state,
        Progress progress,
        @Nullable Instant next,
        @Nullable Instant waiting,
        @Nullable Instant cancelled,
        RunHistory history) {
    private static final String FORMAT = "handover schedule 1";
    private static final String FORMAT_WITH_CATCH_UP = "handover scheduled run 1";

    /**
     * The instance that has written the record.
     *
     * @param name empty if it is unknown
     * @param aheadMillis how far its clock is ahead of the store's
     * @param lingers whether its term has ended during a run that has not returned
     * @param hasLongRun whether a run has been in progress for seconds, and beyond the next tick
     * @param since when the run in progress began; null without one, or if a released version has written it
     */
    record Leader(
            String name,
            String version,
            long aheadMillis,
            boolean lingers,
            boolean hasLongRun,
            @Nullable Instant since) {}

    enum State {
        /** No run after the position has begun. */
        IDLE("DONE"),
        /** The run at the position has begun, and is not known to have ended. */
        RUNNING("BEGUN"),
        /** The run at the position awaits another attempt. */
        OPEN("OPEN"),
        /** The leader carries out frequent runs without recording them. */
        UNRECORDED("UNRECORDED");

        private final String withCatchUp;

        State(String withCatchUp) {
            this.withCatchUp = withCatchUp;
        }

        static State of(String word) {
            return Arrays.stream(values())
                    .filter(state -> state.withCatchUp.equals(word))
                    .findAny()
                    .orElseGet(() -> valueOf(word));
        }
    }

    /** Returns whether that instance has written it, as far as names are known. */
    boolean isOf(String instance) {
        return leader.name.isEmpty() || leader.name.equals(instance);
    }

    boolean showsRun() {
        return state == State.RUNNING || leader.hasLongRun;
    }

    /** Returns the result of the run that its leader has not ended. */
    RunResult lostRun() {
        return new RunResult(
                progress.position(),
                leader.name,
                leader.version,
                Duration.ZERO,
                RunResult.Outcome.LOST,
                "its instance has ended or lost the leadership during the run");
    }

    byte[] encode(boolean hasCatchUp, String nonce) {
        return ((hasCatchUp ? FORMAT_WITH_CATCH_UP : FORMAT) + "\n"
                        + RecordText.line("schedule", progress.schedule())
                        + RecordText.line(hasCatchUp ? "due" : "position", progress.position())
                        + RecordText.line("state", hasCatchUp ? state.withCatchUp : state)
                        + RecordText.line("attempt", progress.attempt())
                        + RecordText.line("retry", progress.retry())
                        + RecordText.line("finished", progress.finished())
                        + RecordText.line("request", progress.request())
                        + RecordText.line("next", next)
                        + RecordText.line("waiting", waiting)
                        + RecordText.line("cancelled", cancelled)
                        + RecordText.line("owner", owner)
                        + RecordText.line("leader", leader.name)
                        + RecordText.line("version", leader.version)
                        + RecordText.line("ahead", leader.aheadMillis)
                        + RecordText.line("lingers", leader.lingers ? true : null)
                        + RecordText.line("long-run", leader.hasLongRun ? true : null)
                        + RecordText.line("running-since", leader.since)
                        + history.encode()
                        + RecordText.line("nonce", nonce))
                .getBytes(UTF_8);
    }

    /** @throws IllegalArgumentException if the record is damaged or has another format */
    static ScheduleRecord decode(boolean hasCatchUp, byte[] content) {
        return RecordText.decode(content, hasCatchUp ? FORMAT_WITH_CATCH_UP : FORMAT, values -> {
            State state = State.of(values.getOrDefault("state", ""));
            Instant position = Instant.parse(values.getOrDefault(hasCatchUp ? "due" : "position", ""));
            Instant retry = RecordText.time(values, "retry");
            Progress progress = new Progress(
                    values.getOrDefault("schedule", ""),
                    position,
                    Integer.parseInt(values.getOrDefault("attempt", "0")),
                    retry == null && state == State.OPEN ? position : retry,
                    RecordText.time(values, "finished"),
                    values.getOrDefault("request", ""));
            Leader leader = new Leader(
                    values.getOrDefault("leader", ""),
                    values.getOrDefault("version", ""),
                    Long.parseLong(values.getOrDefault("ahead", "0")),
                    values.containsKey("lingers"),
                    values.containsKey("long-run"),
                    RecordText.time(values, "running-since"));
            return new ScheduleRecord(
                    values.getOrDefault("owner", ""),
                    leader,
                    state,
                    progress,
                    RecordText.time(values, "next"),
                    RecordText.time(values, "waiting"),
                    RecordText.time(values, "cancelled"),
                    RunHistory.decode(values));
        });
    }
}
