/**
 * Internal: runs each scheduled job on one instance, and continues its schedule on another after a failure. No release
 * promises this package.
 *
 * <p>An election alone is not enough for that. A new leader would not know whether tonight's run has happened, and
 * would repeat or miss it. So each schedule has a record in the configuration store. The leader <i>claims</i> a run
 * there by compare-and-set before it calls the method, and records the result afterwards. A successor that finds a
 * claim without a result knows that the run was lost, and either reports or repeats it. Only jobs with short periods
 * run without a stored claim.
 *
 * <p>Begin with {@code ScheduledRuns}, which has this cycle, and then read {@code ScheduleTerm} and {@code Job}. The
 * package knows no framework and takes clocks and threads from an {@code Environment}, so {@code JobCalendarTest} runs
 * it for a simulated month.
 *
 * <h2>A run</h2>
 *
 * <ol>
 * <li>An instance takes part in the election of a name as its {@code Candidacy} says. {@code JobLeadership} shows the
 *     result to the jobs: this instance leads, another one does, or none does yet.
 * <li>{@code JobEngine.schedule} takes a {@code JobPlan}, with a {@code CronSchedule} or an {@code Interval}.
 * <li>{@code JobTimer} checks its {@code ScheduledRuns} on the application's scheduler, when a run is due and when the
 *     leadership changes. That class has the states.
 * <li>A new leader reads the {@code ScheduleRecord} through {@code ScheduleStore}, and {@code ScheduleTerm} continues
 *     its {@code Progress}. The others have a {@code FollowedSchedule}.
 * <li>The method is called with a {@code Tick}, or by the application. {@code Job} admits both, one at a time, applies
 *     the time limit, and adds the result to its {@code RunHistory}.
 * <li>The {@code RunPolicy} decides what follows: {@code AtMostOnce} or {@code AtLeastOnce}.
 * <li>{@code Resignation} transfers the election if this leader cannot do its jobs. {@code FreeThreads} finds an
 *     instance for a job that waits for a thread. At a stop, {@code JobLeadership.suspend} lets the calls end first.
 * <li>{@code ElectionRuns} knows the calls in progress, and decides by the table in {@code Move} when the election may
 *     move. {@code LingeringRuns} keeps the next leader from a job whose interrupted run has not returned.
 * </ol>
 *
 * <p>For plain Java, {@code NodeJobs} has the threads, and {@code TaskCall} calls the task. In the Spring Boot starter,
 * {@code internal.scheduling} makes plans of {@code @Scheduled}, and {@code internal.methods} passes each call of a
 * {@code @LeaderOnly} method through its {@code Job}.
 *
 * <h2>Operators</h2>
 *
 * <p>{@code JobBoard} shows and controls all jobs. Pauses and requests are in the {@code JobCatalog}, one record that
 * every instance watches, and reach a schedule as its {@code JobControls}. They are not in the schedule's record,
 * because only its leader writes that, and a released version would drop them. {@code JobListing} enters each
 * instance's jobs, which tells a removed job from one whose instances are down.
 *
 * <h2>A job's patience</h2>
 *
 * <p>The patience is how long a leader may be silent before another instance begins its jobs. It keeps the runs of
 * <i>different</i> instances apart, and is a rule of the protocol, below this package:
 *
 * <ol>
 * <li>{@code HaNode.Builder.jobPatience} sets it for groups without a state machine.
 * <li>In {@code replication.protocol}, each in-sync replica pledges not to serve as leader for that time ({@code
 *     Pledges}). {@code JobTenure} renews the pledges and computes until when the leader can rely on them.
 * <li>In {@code replication.internal.replica}, {@code ReplicaDriver} publishes that time in the {@code JobLease}. From
 *     there, {@code GroupLeadership} answers {@code isValid()} without a message.
 * <li>When the lease ends, {@code LeadershipNotifier} reports it, and the job is interrupted.
 * <li>{@code LeaderWork} knows whether tasks or calls still run. After a transfer, the former leader releases the
 *     pledges when they have ended, and the next leader begins.
 * </ol>
 */
@NullMarked
package dev.handover.jobs.internal;

import org.jspecify.annotations.NullMarked;
