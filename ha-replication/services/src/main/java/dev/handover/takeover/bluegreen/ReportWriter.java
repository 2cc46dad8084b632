package dev.handover.takeover.bluegreen;

import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Writes this instance's newest report, one write at a time. Used on the loop. */
final class ReportWriter {
    private static final Logger LOG = Loggers.of(ReportWriter.class);
    private static final Duration AGAIN = Duration.ofMillis(200);
    /** Time within which an instance sees the report that it has written. */
    private static final Duration ECHO = Duration.ofSeconds(5);

    private final Instance instance;
    private final String name;
    private @Nullable InstanceReport newest;
    private byte[] wanted = {};
    private byte[] written = {};
    private int version = RecordStore.NOT_EXISTING;
    private boolean writing;
    private long writtenNanos;

    ReportWriter(Instance instance) {
        this.instance = instance;
        name = InstanceReport.name(instance.service(), instance.node().id());
    }

    void write(InstanceReport report) {
        if (!report.equals(newest)) {
            newest = report;
            wanted = report.encode();
            go();
        }
    }

    /** Writes the report again if the store has lost it, as after a long absence of this instance or a restore. */
    void restore(@Nullable InstanceReport stored) {
        if (instance.now() - writtenNanos > ECHO.toNanos()) {
            writtenNanos = instance.now();
            if (stored == null || !Arrays.equals(stored.encode(), written)) {
                written = new byte[0];
                go();
            }
        }
    }

    private void go() {
        if (writing || Arrays.equals(wanted, written)) {
            return;
        }
        writing = true;
        byte[] content = wanted;
        instance.records().compareAndSet(name, version, content).whenComplete((outcome, failure) -> instance.loop()
                .execute(() -> {
                    writing = false;
                    if (outcome instanceof RecordOutcome.Applied applied) {
                        written = content;
                        writtenNanos = instance.now();
                        version = applied.version();
                        go();
                    } else if (outcome instanceof RecordOutcome.Conflict conflict) {
                        // the record is from an earlier process, or was not read yet
                        version = conflict.current() == null
                                ? RecordStore.NOT_EXISTING
                                : conflict.current().version();
                        go();
                    } else {
                        LOG.debug("{} could not write its report: {} {}", instance.label(), outcome, failure);
                        // if the report was written after all, the next attempt is a conflict
                        instance.loop().later(AGAIN, this::go);
                    }
                }));
    }
}
