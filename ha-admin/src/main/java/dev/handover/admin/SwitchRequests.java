package dev.handover.admin;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import dev.handover.takeover.internal.SwitchRequest;
import dev.handover.takeover.internal.SwitchRequest.State;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Passes requests to the instances of a blue-green service, through one record of the store. */
record SwitchRequests(ConfigurationStore store, String service) {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofMillis(100);
    /** How often to wait for another operator's request. Afterwards, it counts as abandoned. */
    private static final int TURNS = 50;
    /** How often another operator may be faster. */
    private static final int ATTEMPTS = 10;

    /** Returns the answer. It is the request itself if no instance has taken it, and nothing was changed. */
    SwitchRequest ask(State kind, String text) throws IOException, RefusedException {
        Environment environment = Environment.ofHolder(store);
        SwitchRequest request = new SwitchRequest(environment.randomUuid(), kind, text);
        for (int attempt = 1; !store(environment, request.encode(kind, text)); attempt++) {
            if (attempt == ATTEMPTS) {
                throw new RefusedException("another request to service " + service + " is under way; try again");
            }
        }
        long deadline = environment.nanoTime() + TIMEOUT.toNanos();
        for (Optional<VersionedRecord> stored = read(); stored.isPresent(); stored = read()) {
            SwitchRequest seen = SwitchRequest.decode(stored.get().content());
            if (!seen.id().equals(request.id())) {
                break;
            } else if (!isUnderWay(stored.get())) {
                return seen;
            } else if (environment.nanoTime() - deadline >= 0) {
                // The withdrawal keeps an instance from carrying out the request later.
                if (seen.waits()
                        && write(stored.get().version(), request.encode(State.FAILED, "withdrawn"))
                                instanceof RecordOutcome.Applied) {
                    return request;
                }
                break;
            }
            SwitchWait.pause(environment, POLL);
        }
        return new SwitchRequest(
                request.id(),
                State.FAILED,
                "the request may have been carried out; check with 'switch --service " + service + "'");
    }

    /** Stores the request after the one that is under way. Returns false if another one was stored first. */
    private boolean store(Environment environment, byte[] request) throws IOException {
        Optional<VersionedRecord> stored = read();
        for (int turn = 0;
                turn < TURNS && stored.filter(SwitchRequests::isUnderWay).isPresent();
                turn++) {
            SwitchWait.pause(environment, POLL);
            stored = read();
            if (stored.filter(SwitchRequests::isUnderWay).isEmpty()) {
                SwitchWait.pause(environment, POLL.multipliedBy(3)); // the other operator reads the answer
            }
        }
        int version = stored.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING);
        return !(write(version, request) instanceof RecordOutcome.Conflict);
    }

    private static boolean isUnderWay(VersionedRecord stored) {
        try {
            SwitchRequest request = SwitchRequest.decode(stored.content());
            return request.waits() || request.state() == State.TAKEN;
        } catch (IllegalArgumentException e) {
            return true; // from a later release
        }
    }

    private Optional<VersionedRecord> read() throws IOException {
        return Store.answer(store.records().read(SwitchRequest.name(service)), store);
    }

    private RecordOutcome write(int version, byte[] content) throws IOException {
        return Store.answer(store.records().compareAndSet(SwitchRequest.name(service), version, content), store);
    }
}
