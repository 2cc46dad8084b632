package dev.handover.replication.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** A new option belongs into {@link ReplicaSetup}, a new change into {@link Event}, a new query into the status. */
class OneWayInTest {
    @Test
    void shouldOfferOnlyTheStepAndTheStatus() {
        assertThat(Arrays.stream(ReplicaProtocol.class.getMethods())
                        .filter(method -> method.getDeclaringClass() != Object.class)
                        .map(Method::getName))
                .containsExactlyInAnyOrder("step", "status");
    }
}
