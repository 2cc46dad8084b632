package dev.handover.io.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class OpenFilesTest {
    private final AtomicLong open = new AtomicLong();
    private int counted;

    private OpenFiles limitedTo(long limit) {
        return new OpenFiles(new OpenFiles.Source() {
            @Override
            public long limit() {
                return limit;
            }

            @Override
            public long open() {
                counted++;
                return open.get();
            }
        });
    }

    private int connections(OpenFiles files, int most) {
        int kept = 0;
        while (kept < most && files.takeConnection()) {
            kept++;
            open.incrementAndGet();
        }
        return kept;
    }

    @Test
    void shouldLeaveAQuarterOfTheDescriptorsToFiles() {
        open.set(20);
        assertThat(connections(limitedTo(100), 1000)).isEqualTo(100 - 25 - 20);
    }

    @Test
    void shouldLeaveNoMoreThanTheLogsOfANodeNeed() {
        assertThat(connections(limitedTo(10_000), 20_000)).isEqualTo(10_000 - 256);
        assertThat(counted).isLessThan(100); // counting takes time
    }

    @Test
    void shouldSayNoForAMomentWithoutCountingAgainAndAgain() {
        open.set(99);
        OpenFiles files = limitedTo(100);
        for (int i = 0; i < 1000; i++) {
            assertThat(files.takeConnection()).isFalse();
        }
        assertThat(counted).isLessThan(100);
    }

    @Test
    void shouldNotLimitWhatHasNoLimit() {
        assertThat(connections(limitedTo(Long.MAX_VALUE), 5000)).isEqualTo(5000);
    }

    @Test
    void shouldReadTheSoftLimitOfLinux() {
        String before = "Max processes             96124                96124                processes \n";
        String after = "              files     \nMax locked memory         8388608              8388608   bytes \n";

        assertThat(ProcFiles.limitIn(before + "Max open files            1024                 524288" + after))
                .isEqualTo(1024);
        assertThat(ProcFiles.limitIn(before + "Max open files            unlimited            unlimited" + after))
                .isEqualTo(Long.MAX_VALUE);
        assertThat(ProcFiles.limitIn(before)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void shouldHaveRoomInThisProcess() {
        assertThat(OpenFiles.hasRoomForConnection()).isTrue();
        assertThat(OpenFiles.areUsedUp()).isFalse();
    }
}
