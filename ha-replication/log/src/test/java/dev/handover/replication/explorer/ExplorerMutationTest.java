package dev.handover.replication.explorer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.replication.simulator.Mutant;
import dev.handover.replication.simulator.Mutation;
import dev.handover.replication.simulator.SpareMutations;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Which mutations of the core the explorer finds, too. Profile {@code long}; {@code explore.states} (80,000) bounds
 * the search of each scenario, {@code sim.mutation} tries a single mutation, also one that is not listed. Those that
 * need snapshots, sessions, other releases or more time than the scenarios have are the simulator's.
 */
@Tag(Tier.LONG)
class ExplorerMutationTest {
    /**
     * Found within the default bound; {@code r8-before-barrier} takes more and has a test of its own, see {@link
     * ExplorerTest}.
     */
    private static final Set<String> FOUND = Set.of(
            "r2-stale-append",
            "r2-epoch-not-forced",
            "r3-length-only",
            "r4-not-durable",
            "r4-older-epoch",
            "r4-keeps-counting",
            "r6-two-changes",
            "r7-at-once",
            "r10-taken-for-lost",
            "r10-taken-for-done",
            "r10-by-name",
            "r11-resumes",
            "r13-outsider",
            "r16-no-round");

    @Test
    @Timeout(1200)
    void shouldFindTheMutationsThatItHasFoundBefore() throws Exception {
        String only = System.getProperty("sim.mutation");
        long states = Long.getLong("explore.states", 80_000);
        List<String> missed = new ArrayList<>();
        int tried = 0;
        for (Mutation mutation : Mutation.ALL) {
            if (only == null ? !FOUND.contains(mutation.name()) : !only.equals(mutation.name())) {
                continue;
            }
            String found = Mutant.hunt(mutation, ExplorerHunt.class.getName(), states, ExplorerHunt.WITHOUT_SPARE);
            tried++;
            System.out.printf(
                    "explorer: %-4s %-22s %s%n",
                    mutation.rule(), mutation.name(), found.isEmpty() ? "not in " + states + " states" : found);
            if (found.isEmpty() && FOUND.contains(mutation.name())) {
                missed.add(mutation.name() + ": " + mutation.what());
            }
        }
        assertThat(tried).isPositive();
        assertThat(missed)
                .as("mutations that the explorer does not find any more")
                .isEmpty();
    }

    /** The shortest violation has 13 steps, and about 180,000 states come before it. */
    @Test
    @Timeout(1200)
    void shouldFindAnAcknowledgementOfEntriesThatTheLeaderLacks() throws Exception {
        Mutation mutation = Mutation.ALL.stream()
                .filter(one -> one.name().equals("r4-own-end"))
                .findFirst()
                .orElseThrow();

        String found =
                Mutant.hunt(mutation, ExplorerHunt.class.getName(), 400_000, Scenario.numberOf("pair, transfer"));

        assertThat(found).contains("I5: ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "r6-spare-one-quorum",
                "r26-spare-no-promise",
                "r26-spare-evicts",
                "r26-spare-promise-not-durable",
                "r27-spare-shrinks-at-once",
                "r27-spare-without-barrier",
                "r27-spare-only-barrier"
            })
    @Timeout(1200)
    void shouldFindMutationsOfTheSpareMember(String name) throws Exception {
        Mutation mutation = SpareMutations.ALL.stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow();
        long states = Long.getLong("explore.states", 80_000);
        String found = Mutant.hunt(mutation, ExplorerHunt.class.getName(), states, ExplorerHunt.WITH_SPARE);
        System.out.printf("explorer: %-4s %-22s %s%n", mutation.rule(), name, found);
        assertThat(found).isNotEmpty();
    }

    @Test
    void shouldKnowTheMutationsByName() {
        assertThat(Mutation.ALL.stream().map(Mutation::name)).containsAll(FOUND);
    }
}
