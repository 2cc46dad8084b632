package dev.handover.evidence.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Programs of earlier releases create records without the id of the chain. */
class HashedRecordTest {
    @ParameterizedTest
    @CsvSource({"0, true", "3, false"})
    void shouldCreateRecordsWithoutTheChain(long before, boolean first) {
        @SuppressWarnings("deprecation")
        HashedRecord record = HashedRecord.after(before, HashedRecord.NO_HASH, 1, Map.of("group", "orders"), null);

        assertThat(record.fields())
                .containsEntry("number", before + 1)
                .containsEntry("group", "orders")
                .doesNotContainKey("chain");
        assertThat(record).isEqualTo(HashedRecord.read(record.line()));
        assertThat(record)
                .isEqualTo(new HashedRecord(record.line(), before + 1, 1, HashedRecord.NO_HASH, record.hash()));
        assertThat(record.chain()).isEqualTo(first ? record.hash().substring(0, 16) : "");
    }
}
