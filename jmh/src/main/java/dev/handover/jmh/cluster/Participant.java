package dev.handover.jmh.cluster;

/** A system with a number of replicas. */
record Participant(Contender contender, int replicas) {
    static final int USUAL_REPLICAS = 3;

    String title() {
        return contender.title() + (replicas == USUAL_REPLICAS ? "" : " (" + replicas + ")");
    }
}
