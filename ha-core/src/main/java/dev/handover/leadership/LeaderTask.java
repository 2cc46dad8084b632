package dev.handover.leadership;

/**
 * Does work that only the leader does.
 *
 * <p>Once {@link Leadership.Leading#isValid()} has returned false to a run of the task, it stays false for that run. A
 * loop of {@code while (leading.isValid())} then returns, and any other task is interrupted after a second. The task is
 * started again when the leadership is valid.
 *
 * <p>A task that throws an exception or {@link Error} is started again after 100 ms, then after twice the previous
 * pause, up to 30 s. By default, after 5 failures in a row, the leadership is offered to
 * another candidate ({@link LeadershipSource#handOver}). If there is none, the task is still started here. If the task
 * fails on all candidates, each process waits longer before it hands over again: a minute, then twice as long each time
 * up to an hour. A run that returns normally or lasts longer than 30 s resets the count.
 *
 * <p>A task that calls {@link System#exit} counts as ended, because the call never returns. So a shutdown hook can
 * release the leadership without waiting.
 */
@FunctionalInterface
public interface LeaderTask {
    /**
     * Runs while this process leads, on a thread of its own, and may block. It is interrupted when the leadership ends
     * and must return then, if possible within a sixth of the session time-out, which is before another candidate can
     * lead. Call {@link Leadership.Leading#isValid()} before a long step, and pass the epoch to the resources that it
     * writes to.
     *
     * @throws Exception is logged, as is an {@link Error}, and the task is started again later if this process still
     *     leads
     */
    void run(Leadership.Leading leading) throws Exception;
}
