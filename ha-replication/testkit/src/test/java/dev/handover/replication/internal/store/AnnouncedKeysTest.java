package dev.handover.replication.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that restarts before its last announcement has ended announces its key twice: also as a tool does. */
class AnnouncedKeysTest {
    private static final NodeId RESTARTED = NodeId.of("a");
    private static final String KEY = "fingerprint";

    private final InMemoryConfigurationStore store = new InMemoryConfigurationStore();
    private AnnouncedKeys ofPeer;

    @BeforeEach
    void restartAndReadTheKeysOfTools(@TempDir Path directory) {
        Environment environment = Environment.of(directory);
        new AnnouncedKeys(environment, store.connect()).announceTool(KEY).join();
        ofPeer = new AnnouncedKeys(environment, store.connect());
        ofPeer.learn(new Member(RESTARTED, "127.0.0.1", 7400, 1, 1, Map.of(), Map.of(AnnouncedKeys.ATTRIBUTE, KEY)));
        assertThat(ofPeer.await(AnnouncedKeys.ANY_TOOL, KEY).join()).isTrue();
    }

    @AfterEach
    void end() {
        store.close();
    }

    @Test
    void shouldStillAdmitTheNodeAtOnce() {
        assertThat(ofPeer.await(RESTARTED, KEY)).isCompletedWithValue(true);
    }

    @Test
    void shouldNotAdmitItsKeyUnderTheNameOfAnotherNode() {
        assertThat(ofPeer.await(NodeId.of("c"), KEY).join()).isFalse();
    }
}
