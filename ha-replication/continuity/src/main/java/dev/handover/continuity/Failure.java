package dev.handover.continuity;

/** The kinds of failures that a group can survive, as the nodes observe them. Later releases may add constants. */
public enum Failure {
    /**
     * The leader transferred the leadership to another node in an orderly way, for a deployment, a drain, or an
     * operator's request.
     */
    HAND_OVER("hand-over", "planned hand-over"),
    /** The leader's process was gone, because its host refused connections. */
    KILLED("killed", "leader process killed"),
    /** No more messages arrived from the leader: its machine or network failed, or the whole process was paused. */
    SILENT("silent", "machine or network gone"),
    /**
     * The leader announced that it stops, without a hand-over. It stopped itself because of a fault, or no other node
     * could lead.
     */
    STOPPED("stopped", "leader stopped itself"),
    /** A replica came back with an empty or damaged log, and received all data again from the others. */
    REBUILT("rebuilt", "replica rebuilt after a lost disk"),
    /** The configuration store did not answer, and the groups had to continue without it. */
    STORE_AWAY("store-away", "configuration store away"),
    /** The state was restored from the archive, in an emergency or as a rehearsal. */
    RESTORED("restored", "restored from the archive"),
    /** Another node became the leader, and no surviving node has observed why. */
    UNOBSERVED("unobserved", "leader lost, cause not observed"),
    /** A person had this site take the group over from the other one. */
    SITE_LOST("site-lost", "site lost");

    private final String id;
    private final String title;

    Failure(String id, String title) {
        this.id = id;
        this.title = title;
    }

    /** Returns the short name, as in stored records and JSON. */
    public String id() {
        return id;
    }

    /** Returns the failure in words, for tables. */
    public String title() {
        return title;
    }
}
