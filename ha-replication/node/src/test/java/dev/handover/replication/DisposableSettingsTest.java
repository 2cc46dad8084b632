package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.handover.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DisposableSettingsTest {
    private static void assertRefused(String part, Runnable call) {
        String message = assertThrows(IllegalArgumentException.class, call::run).getMessage();
        assertTrue(message.contains(part), message);
    }

    @Test
    void shouldRefuseWhatADisposableNodeCannotHave() {
        assertRefused("needs a database", HaNode.builder().voters("self")::start);
        assertRefused("needs a database", HaNode.builder()::start);
        assertRefused("without an id", HaNode.builder().dataDirectory(Path.of("data"))::validate);
        assertRefused("spare is 1", HaNode.builder().spare(1)::validate);
        assertRefused("otherSite is set", HaNode.builder().otherSite("b=host:1")::validate);
        assertRefused("storeLease PT1S is not between", HaNode.builder().storeLease(Duration.ofSeconds(1))::validate);
    }

    @Test
    void shouldRefuseItsSettingsForANodeWithAnId() {
        NodeId a = NodeId.of("a");
        HaNode.Builder leased = HaNode.builder(a).storeLease(Duration.ofMinutes(1));
        leased.validate(); // elections have a store lease there, too
        assertRefused("storeLease is set with otherSite", leased.otherSite("b=host:1")::validate);
        assertRefused("temporaryDirectory is set", HaNode.builder(a).temporaryDirectory(Path.of("t"))::validate);
    }

    @Test
    void shouldKeepFewerEntriesInMemoryThanANodeThatMayHaveASpareReplica() {
        assertThat(HaNode.builder().options().protocol().tailBytes()).isEqualTo(1 << 20);
        assertThat(HaNode.builder(NodeId.of("a")).options().protocol().tailBytes())
                .isEqualTo(8 << 20);
    }
}
