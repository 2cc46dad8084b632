package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.shared.LockTable.Process;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

/** A leader looks twice a second at an owner that sends nothing. */
class SilenceDetectorTest {
    private static final long MILLI = 1_000_000;
    private static final Process OWNER = new Process("b", 7, Trie.empty());

    private final SilenceDetector detector = new SilenceDetector();

    /** Returns when the owner is taken for silent; -1 if it is not until the end. */
    private long run(long fromMillis, long untilMillis, LongPredicate writesWork) {
        Trie<Process> processes = Trie.<Process>empty().put("p", OWNER);
        for (long millis = fromMillis; millis < untilMillis; millis += 500) {
            long nanos = millis * MILLI;
            if (detector.needsProbe(processes, nanos)) {
                detector.probed(writesWork.test(millis), nanos, nanos + MILLI);
                if (detector.isSilent("p", OWNER, nanos)) {
                    return millis;
                }
            }
        }
        return -1;
    }

    @Test
    void shouldWaitTenSeconds() {
        assertThat(run(0, 60_000, millis -> true)).isEqualTo(10_000);
    }

    @Test
    void shouldLeaveTheOwnerTenSecondsAfterWritesWereRefused() {
        for (long end = 4000; end < 30_000; end += 500) {
            long refusedUntil = end;
            detector.clear();
            assertThat(run(0, 60_000, millis -> millis >= refusedUntil)).isBetween(end + 10_000, end + 10_500);
        }
    }

    /** Commits stall from one time to another, and a probe waits for the end. */
    @Test
    void shouldSpareTheOwnerForAsLongAsItExpectsAfterAStall() {
        Trie<Process> processes = Trie.<Process>empty().put("p", OWNER);
        for (long from = 0; from < 8000; from += 250) {
            for (long until = from + 4000; until < 20_000; until += 250) {
                detector.clear();
                long millis = 0;
                for (boolean silent = false; !silent; millis += silent ? 0 : 500) {
                    long sent = millis;
                    if (detector.needsProbe(processes, sent * MILLI)) {
                        while (millis >= from && millis < until) {
                            millis += 250;
                            detector.needsProbe(processes, millis * MILLI);
                        }
                        detector.probed(true, sent * MILLI, millis * MILLI);
                        silent = detector.isSilent("p", OWNER, sent * MILLI);
                    }
                }
                assertThat((millis - until) * MILLI)
                        .as("stalled from %d to %d", from, until)
                        .isGreaterThanOrEqualTo(SilenceDetector.sparedNanos((until - from) * MILLI));
            }
        }
    }

    @Test
    void shouldBeginAgainAfterAPauseOfTheLeader() {
        assertThat(run(0, 2000, millis -> true)).isNegative();
        assertThat(run(20_000, 60_000, millis -> true)).isEqualTo(30_500);
    }

    @Test
    void shouldBeginAgainAfterAProbeThatHasStalled() {
        assertThat(run(0, 10_000, millis -> true)).isNegative();
        detector.probed(true, 10_000 * MILLI, 15_000 * MILLI);
        assertThat(detector.isSilent("p", OWNER, 10_000 * MILLI)).isFalse();
    }

    @Test
    void shouldSpareAnOwnerWhoseSignArrivesWithTheProbe() {
        assertThat(run(0, 10_000, millis -> true)).isNegative();
        assertThat(detector.isSilent("p", new Process("b", 8, Trie.empty()), 10_000 * MILLI))
                .isFalse();
    }
}
