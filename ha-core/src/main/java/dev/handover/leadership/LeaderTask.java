package dev.handover.leadership;

/** Does work that only the leader does. */
@FunctionalInterface
public interface LeaderTask {
    /**
     * Runs while this process leads, on a thread of its own, and may block. It is interrupted when the leadership ends
     * and must return then, if possible within a sixth of the session time-out, which is before another candidate can
     * lead. Call {@link Leadership.Leading#isValid()} before a long step, and pass the epoch to the resources that it
     * writes to.
     *
     * @throws Exception is logged, as is an {@link Error}, and the task is started again later if this process still
     *     leads; {@code LeaderTaskRunner} says when, and when the leadership goes to another candidate instead
     */
    void run(Leadership.Leading leading) throws Exception;
}
