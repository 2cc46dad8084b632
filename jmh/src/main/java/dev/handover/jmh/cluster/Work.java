package dev.handover.jmh.cluster;

/**
 * One row of the comparison.
 *
 * @param window number of calls in flight
 * @param bytes size of a command
 * @param reads percentage of linearizable reads among the calls
 */
record Work(int window, int bytes, int reads) {
    @Override
    public String toString() {
        return window + " in flight, " + bytes + " B" + (reads == 0 ? "" : ", " + reads + " % reads");
    }
}
