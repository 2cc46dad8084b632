/** Scheduled jobs in plain Java, which run on one instance at a time. Begin with {@link dev.handover.jobs.Jobs}. */
@NullMarked
package dev.handover.jobs;

import org.jspecify.annotations.NullMarked;
