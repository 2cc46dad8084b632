package dev.handover.spring.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.handover.replication.HaNode;
import dev.handover.spring.internal.observation.LogObservations;
import dev.handover.spring.internal.properties.HandoverProperties;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManagedLogTest {
    @ParameterizedTest
    @CsvSource({
        "true, handover.temporary-directory, handover.data-directory",
        "false, handover.data-directory, handover.temporary-directory"
    })
    void shouldNameThePropertyOfAFullDirectory(boolean isDisposable, String property, String other) {
        HaNode node = mock(HaNode.class);
        when(node.isDisposable()).thenReturn(isDisposable);
        when(node.leadership("jobs")).thenThrow(new UncheckedIOException(new IOException("No space left on device")));
        ManagedLog log =
                ManagedLog.ofElection("jobs", node, mock(HandoverProperties.class), mock(LogObservations.class));

        assertThatThrownBy(log::join)
                .hasMessageContainingAll(property + ": ", "No space left on device")
                .hasMessageNotContaining(other);
    }
}
