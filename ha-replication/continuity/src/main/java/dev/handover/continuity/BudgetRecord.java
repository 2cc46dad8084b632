package dev.handover.continuity;

import dev.handover.NodeId;
import dev.handover.continuity.internal.budget.BurnRates;
import dev.handover.continuity.internal.support.SharedRecord;
import dev.handover.coordination.RecordStore;
import dev.handover.internal.Environment;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the 30 days of an error budget in the configuration store, because the {@link BudgetFile} of a disposable node
 * ends with it. It is written at most once a minute, for a new hour or a new bad event. Any thread.
 */
final class BudgetRecord implements AutoCloseable {
    private static final SharedRecord.Format<String> TEXT = new SharedRecord.Format<>() {
        @Override
        public String begin() {
            return "";
        }

        @Override
        public String decode(byte[] record) {
            String text = new String(record, StandardCharsets.UTF_8);
            new BurnRates(1, 0).mergeHours(text); // refuses a damaged record
            return text;
        }

        @Override
        public byte[] encode(String content) {
            return content.getBytes(StandardCharsets.UTF_8);
        }
    };

    private final ErrorBudget budget;
    private final SharedRecord<String> record;

    BudgetRecord(Environment environment, NodeId self, ErrorBudget budget) {
        this.budget = budget;
        String name = "budget:" + UUID.nameUUIDFromBytes(budget.name().getBytes(StandardCharsets.UTF_8));
        record = new SharedRecord<>(environment, self, name, TEXT, this::take);
    }

    void start(RecordStore store) {
        record.start(store);
    }

    private void take() {
        record.known().ifPresent(budget::mergeHours);
    }

    /** Stores what the record lacks. After a conflict, the next call does so. */
    void save() {
        record.offer(new SharedRecord.Change<>() {
            @Override
            public @Nullable String next(String now, boolean exists) {
                return budget.mergeHours(now);
            }

            @Override
            public void stored(String content) {}
        });
    }

    @Override
    public void close() {
        record.close();
    }
}
