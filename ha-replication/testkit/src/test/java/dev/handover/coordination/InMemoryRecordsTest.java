package dev.handover.coordination;

import dev.handover.internal.Environment;
import dev.handover.testkit.internal.memory.InMemoryRecords;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;

class InMemoryRecordsTest extends RecordStoreContract {
    private final ExecutorService executor = Executors.newSingleThreadExecutor();
    private final InMemoryRecords records = new InMemoryRecords(executor, Environment.SYSTEM);

    @AfterEach
    void end() {
        executor.shutdownNow();
    }

    @Override
    protected RecordStore connect() {
        return records.connect(() -> true);
    }
}
