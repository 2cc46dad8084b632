package dev.handover.replication.voters.internal;

import dev.handover.coordination.RecordStore;
import dev.handover.coordination.RecordStoreContract;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class VoterRecordsTest extends RecordStoreContract {
    private static final String[] NAMES = {"a", "b", "c", "d"};

    @TempDir
    Path directory;

    private VoterCluster cluster;
    private VoterStore[] stores;
    private int connections;

    @BeforeEach
    void start() throws Exception {
        cluster = new VoterCluster(directory, "a=h:1,b=h:2,c=h:3");
        stores = new VoterStore[NAMES.length];
        for (int i = 0; i < NAMES.length; i++) {
            stores[i] = cluster.start(NAMES[i]);
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Override
    protected RecordStore connect() {
        return stores[(++connections + 2) % NAMES.length].records(); // d, which is no voter, is among the first two
    }
}
