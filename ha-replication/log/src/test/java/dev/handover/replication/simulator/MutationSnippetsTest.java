package dev.handover.replication.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * That every mutation still fits the core, in every build; whether it is found is seen by {@link MutationTest} only.
 */
class MutationSnippetsTest {
    @ParameterizedTest
    @FieldSource({
        "dev.handover.replication.simulator.Mutation#ALL",
        "dev.handover.replication.simulator.SpareMutations#ALL",
        "dev.handover.replication.simulator.FollowerLeaseMutations#ALL",
        "dev.handover.replication.simulator.ElectionMutations#ALL",
        "dev.handover.replication.simulator.RegisterMutations#ALL"
    })
    void shouldFitTheCore(Mutation mutation) throws IOException {
        String source = Files.readString(mutation.sources().resolve(mutation.file()));
        assertThat(mutation.applyTo(source)).isNotIn(source, Mutation.withoutExplanations(source));
    }
}
