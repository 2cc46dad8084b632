package dev.handover.jmh.state;

/** One row: a workload, with a number of threads in each instance. */
record Work(Workload workload, int threads) {
    @Override
    public String toString() {
        return workload.title() + ", " + threads + (threads == 1 ? " thread" : " threads");
    }
}
