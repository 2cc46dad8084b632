package dev.handover.takeover.bluegreen;

import dev.handover.Registration;
import dev.handover.SwitchRefusedException;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.VersionedRecord;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.logging.internal.Loggers;
import dev.handover.logging.internal.Passwords;
import dev.handover.takeover.internal.SwitchRequest;
import dev.handover.takeover.internal.SwitchRequest.State;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.slf4j.Logger;

/** Carries out the requests of {@code ha-admin switch}. Used on the loop. */
final class OperatorRequests {
    private static final Logger LOG = Loggers.of(OperatorRequests.class);
    /** Time in which better informed instances see a request, even if they poll a database. */
    private static final Duration YIELD = Duration.ofSeconds(4);

    private final Instance instance;
    private final BlueGreen service;
    private final Conductor conductor;
    private final String name;
    private boolean heard;

    OperatorRequests(Instance instance, BlueGreen service, Conductor conductor) {
        this.conductor = conductor;
        this.instance = instance;
        this.service = service;
        name = SwitchRequest.name(instance.service());
    }

    Registration watch() {
        return instance.records().watch(name, stored -> instance.loop().execute(() -> {
            if (heard) { // a request from before the start may be of any age
                if (conductor.evidence().complete()) {
                    stored.ifPresent(this::take);
                } else {
                    instance.loop().later(YIELD, () -> stored.ifPresent(this::take));
                }
            }
            heard = true;
        }));
    }

    private void take(VersionedRecord stored) {
        SwitchRequest request;
        try {
            request = SwitchRequest.decode(stored.content());
        } catch (IllegalArgumentException e) {
            LOG.warn("{} ignores the record {}: {}", instance.label(), name, e.getMessage());
            return;
        }
        if (request.waits()) {
            store(
                    stored.version(),
                    request.encode(State.TAKEN, instance.node().id().value()),
                    taken -> CompletableFuture.completedFuture(request)
                            .thenCompose(this::perform)
                            .whenComplete((status, failure) -> store(
                                    taken,
                                    failure == null
                                            ? request.encode(State.DONE, describe(status))
                                            : failed(request, failure),
                                    answered -> {})));
        }
    }

    private CompletableFuture<SwitchStatus> perform(SwitchRequest request) {
        return switch (request.state()) {
            case SWITCH -> service.begin(service.plan(request.text()));
            case REHEARSE -> service.begin(service.plan(request.text()).asDryRun());
            case RELEASE -> release(Colours.check(request.text()));
            case DEPLOYED -> {
                List<String> words = List.of(request.text().split(" ", -1));
                long instances = words.size() > 1 && words.get(1).startsWith(SwitchRequest.INSTANCES)
                        ? Long.parseLong(words.get(1).substring(SwitchRequest.INSTANCES.length()))
                        : 1;
                yield service.beginDeployed(service.plan(words.get(0)), instances, words.subList(1, words.size()));
            }
            case BACK -> service.beginRollBack();
            case KEEP -> service.keepStandIn();
            case APPROVE -> service.approve(SwitchStep.valueOf(request.text()));
            case ABORT -> service.abort(request.text());
            default -> CompletableFuture.completedFuture(service.status());
        };
    }

    private CompletableFuture<SwitchStatus> release(String colour) {
        SwitchRecord record = conductor.record();
        if (record == null
                || (record.open() == null
                        && !record.live().equals(colour)
                        && !Reconciler.isNew(colour, record, conductor.evidence()))) {
            Set<String> versions = conductor.evidence().versionsOf(colour);
            throw new SwitchRefusedException("[" + instance.service() + "] " + colour
                    + (versions.isEmpty()
                            ? " has no instance yet; "
                            : " runs " + versions
                                    + ", which was live or tried before. Use --deploy to try the same build again, or ")
                    + "deploy a new version and " + SwitchRequest.NOT_DEPLOYED);
        }
        return service.begin(service.plan(colour));
    }

    private String describe(SwitchStatus status) {
        String outage = status.isSwitching() ? "" : service.outage().orElse("");
        String remedy = status.colour().equals(status.live())
                ? ""
                : ". To make " + status.colour() + " live: ha-admin switch --service " + instance.service() + " --to "
                        + status.colour();
        return Objects.toString(status.live(), "no colour")
                + (outage.isEmpty() ? " is live" : SwitchRequest.DOWN)
                + (status.step() == null
                        ? ""
                        : "; switch to " + status.to() + ": " + status.step() + ", " + status.reason())
                + service.regression().map(found -> "; " + found).orElse("")
                + (outage.isEmpty() ? "" : SwitchRequest.PROBLEM + outage + remedy)
                + (status.standIn().isEmpty() ? "" : SwitchRequest.WARNING + status.standIn())
                + SwitchRequest.WAY_BACK
                + (status.wayBack().isOpen()
                        ? "open, to " + status.wayBack().colour() + " "
                                + status.wayBack().version()
                        : SwitchRequest.CLOSED + status.wayBack().obstacle());
    }

    private static byte[] failed(SwitchRequest request, Throwable failure) {
        Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
        boolean refused = cause instanceof SwitchRefusedException || cause instanceof IllegalArgumentException;
        return request.encode(
                refused ? State.REFUSED : State.FAILED, Passwords.masked(String.valueOf(cause.getMessage())));
    }

    private void store(int expected, byte[] content, IntConsumer stored) {
        instance.records().compareAndSet(name, expected, content).whenComplete((outcome, failure) -> {
            if (outcome instanceof RecordOutcome.Applied applied) {
                instance.loop().execute(() -> stored.accept(applied.version()));
            } else if (!(outcome instanceof RecordOutcome.Conflict)) {
                LOG.warn("{} could not answer an operator's request: {}", instance.label(), outcome, failure);
            }
        });
    }
}
