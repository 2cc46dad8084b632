package dev.handover.replication.recovery.internal;

import static dev.handover.Configuration.EPOCHS_PER_TURN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.replication.recovery.FirstEpoch;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.FirstEpochs.Missing;
import dev.handover.replication.site.internal.Turns;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FirstEpochTest {
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
    private static final List<Instant> WRONG =
            List.of(Instant.EPOCH, Instant.parse("2099-01-01T00:00:00Z"), Instant.MIN, Instant.MAX);

    private static long leading(long turn, long number) {
        return turn * EPOCHS_PER_TURN + Turns.FIRST_LEADING + number;
    }

    private static void assertAbove(FirstEpoch first, long earlier) {
        assertThat(first.epoch()).as(first.explanation()).isGreaterThan(earlier);
        assertThat(Turns.firstToken(first.epoch())).as(first.explanation()).isGreaterThan(Turns.firstToken(earlier));
        assertThat(Turns.isFollowing(first.epoch())).isFalse();
    }

    /** All later releases must agree with these values. */
    @Test
    void shouldDeriveTheFloorFromTheClockAndSaySo() throws Exception {
        FirstEpoch first = FirstEpochs.after(7, Missing.EPOCHS, NOW);
        assertThat(first.epoch()).isEqualTo(63_072_000);
        assertThat(first.displacesOtherSite()).isFalse();
        assertThat(first.explanation()).contains("63072000", "known epoch is 7", "clock (2027-01-01T00:00:00Z)");
        assertThat(FirstEpochs.after(7, Missing.TURNS, NOW).epoch()).isEqualTo(leading(126, 72_000));
    }

    /** Also a store that seems complete may be an old copy. */
    @Test
    void shouldExceedAllEarlierHistoriesWhicheverCopyIsUsed() throws Exception {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            Instant now = NOW;
            long highest = 1;
            List<Long> copies = new ArrayList<>(List.of(highest));
            for (int disaster = 0; disaster < 10; disaster++) {
                int seconds = 600 + random.nextInt(1 << random.nextInt(24));
                now = now.plusSeconds(seconds);
                copies.add(highest);
                highest += random.nextInt(seconds - 500);
                long copy = copies.get(random.nextInt(copies.size()));
                FirstEpoch first =
                        FirstEpochs.after(copy, random.nextBoolean() ? Missing.EPOCHS : Missing.NOTHING, now);
                assertAbove(first, highest);
                assertThat(Turns.of(first.epoch())).isZero();
                highest = first.epoch();
            }
        }
    }

    @Test
    void shouldExceedTheHistoryThatTheSameCopyHasBegunSecondsAgo() throws Exception {
        for (long copy : new long[] {3, leading(1, 3)}) {
            for (Missing missing : List.of(Missing.EPOCHS, Missing.TURNS)) {
                long before = FirstEpochs.after(copy, missing, NOW).epoch();
                assertAbove(FirstEpochs.after(copy, missing, NOW.plusSeconds(5)), before + 9);
            }
        }
    }

    @Test
    void shouldAddAMarginAndWarnIfTheClockIsWrong() throws Exception {
        List<Instant> clocks = new ArrayList<>(WRONG);
        clocks.add(NOW.minusSeconds(100 * 86_400));
        for (Instant clock : clocks) {
            FirstEpoch first = FirstEpochs.after(63_072_000, Missing.EPOCHS, clock);
            assertAbove(first, 64_000_000);
            assertThat(first.displacesOtherSite()).isFalse();
            assertThat(first.explanation()).contains("Warning", "only a margin");
            assertAbove(FirstEpochs.after(leading(126, 0), Missing.TURNS, clock), leading(135, 0));
        }
    }

    @Test
    void shouldStayInItsTurnUnlessTheOtherSiteMayHaveLed() throws Exception {
        FirstEpoch same = FirstEpochs.after(leading(2, 5), Missing.NOTHING, NOW);
        assertThat(same.epoch()).isEqualTo(leading(2, 6));
        assertThat(same.displacesOtherSite()).isFalse();
        for (FirstEpoch later : List.of(
                FirstEpochs.after(2, Missing.TURNS, NOW),
                FirstEpochs.after(leading(2, 5), Missing.EPOCHS, NOW),
                FirstEpochs.after(3 * EPOCHS_PER_TURN, Missing.NOTHING, NOW))) {
            assertAbove(later, leading(100, 0));
            assertThat(later.displacesOtherSite()).isTrue();
        }
    }

    @Test
    void shouldNeitherFallNorOverflowAtTheEndOfARange() throws Exception {
        List<Instant> clocks = new ArrayList<>(WRONG);
        clocks.addAll(List.of(NOW, Instant.parse("2040-12-31T00:00:00Z")));
        for (long known : new long[] {0, EPOCHS_PER_TURN - 1, leading(1, 1_097_151), leading(Turns.LAST - 2, 9)}) {
            for (Instant clock : clocks) {
                for (Missing missing : Missing.values()) {
                    assertAbove(FirstEpochs.after(known, missing, clock), known);
                }
            }
        }
        assertThatThrownBy(() -> FirstEpochs.after(leading(Turns.LAST - 1, 0), Missing.TURNS, NOW))
                .isInstanceOf(RecoveryRefusedException.class)
                .hasMessageContaining("no room");
    }
}
