package dev.handover.replication.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class EpochIndexTest {

    /** A search through all epochs for each entry would take minutes. */
    @Test
    @Timeout(30)
    void shouldFindTheEpochOfEachEntryAmongManyEpochs() {
        int entries = 1_000_000;
        EpochIndex epochs = new EpochIndex(List.of(), 1, 0);
        for (long index = 1; index <= entries; index++) {
            epochs.append(index, (index + 2) / 3);
        }

        assertThat(LongStream.rangeClosed(0, entries).filter(index -> epochs.epochAt(index) != (index + 2) / 3))
                .isEmpty();
        assertThat(epochs.epochAt(entries + 1)).isEqualTo(EpochIndex.NONE);
    }
}
