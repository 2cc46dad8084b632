package dev.handover.replication;

import dev.handover.Await;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Failure;
import dev.handover.continuity.Proof;

/** What a node has recorded of the failures that were survived. */
final class RecordedProofs {
    private RecordedProofs() {}

    static Proof proof(HaNode node, Failure failure) {
        return Continuity.of(node).proofs().stream()
                .filter(proof -> proof.failure() == failure)
                .findFirst()
                .orElseThrow();
    }

    /** Waits for the first record of that failure. */
    static Proof awaitProof(HaNode node, Failure failure) throws Exception {
        Await.until(failure + " is recorded", () -> proof(node, failure).last() != null);
        return proof(node, failure);
    }
}
