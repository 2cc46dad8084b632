package dev.handover.replication.internal.history;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.recovery.internal.Succession;
import dev.handover.replication.register.internal.VoterList;
import dev.handover.replication.register.internal.VoterState;
import dev.handover.replication.storage.internal.LogStore;
import dev.handover.replication.storage.internal.StoppedLogs;
import dev.handover.replication.storage.internal.StoppedVoter;
import dev.handover.replication.storage.internal.StoredGroups;
import dev.handover.replication.storage.internal.VoterFile;
import dev.handover.replication.transport.Hello;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.voters.internal.VoterStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * R13: lets a node that {@code ha-admin recover} has not seen give up its old vote and logs, before it uses them. The
 * evidence is an id that {@linkplain Succession#replaces replaces} one of its own. Voters that a recovery has founded
 * carry such an id as the incarnation in their greetings. Not thread-safe; blocks.
 */
public final class ReplacedHistory {
    private static final Logger LOG = Loggers.of(ReplacedHistory.class);
    private static final long FIRST_GREETING_MILLIS = 2000;
    /** Once a voter has answered, a silent host must not keep this one from voting for long. */
    private static final long MORE_GREETINGS_MILLIS = 250;

    private static final long STORE_MILLIS = 3000;

    private final Environment environment;
    private final NodeId self;
    private final Path directory;
    private final ConfigurationStore store;
    private final @Nullable UUID recovered;
    /** The greetings of the voters of a recovered store. */
    private final List<Hello> evidence = new ArrayList<>();
    /** Whether the store may have a history that replaces a log of this node; null until it was asked. */
    private @Nullable Boolean asksStore;

    public ReplacedHistory(NodeId self, Path directory, ConfigurationStore store) {
        environment = Environment.of(directory);
        this.self = self;
        this.directory = directory;
        this.store = store;
        try {
            recovered = store instanceof VoterStore ? StoppedVoter.recovered(directory) : null;
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "node " + self + " cannot read its voter's directory: " + IoErrors.reason(e), e);
        }
    }

    /** Returns a new id for this process. */
    public UUID newIncarnation() {
        UUID random = environment.randomUuid();
        return recovered == null ? random : Succession.after(recovered, Succession.generation(recovered), random);
    }

    /** Asks the voters whether the store was replaced. Call it after the transport's start, and before the voter's. */
    public void askVoters(Transport transport) throws IOException {
        if (!(store instanceof VoterStore voters)) {
            return;
        }
        boolean hasVote = VoterFile.exists(VoterFile.directoryIn(directory));
        if (hasVote || StoredGroups.haveHistory(directory)) {
            greetings(transport, voters.addresses()).stream()
                    .filter(hello -> Succession.generation(hello.incarnation()) > 0)
                    .forEach(evidence::add);
        }
        asksStore = !evidence.isEmpty();
        long own = recovered == null ? 0 : Succession.generation(recovered);
        Optional<Hello> newest = evidence.stream()
                .filter(hello -> Succession.generation(hello.incarnation()) > own)
                .max(Comparator.comparingLong(hello -> Succession.generation(hello.incarnation())));
        if (hasVote && newest.isPresent()) {
            retireIfReplaced(newest.get());
        }
    }

    private List<Hello> greetings(Transport transport, SortedMap<NodeId, InetSocketAddress> voters) {
        List<CompletableFuture<Optional<Hello>>> asked = new ArrayList<>();
        try {
            voters.forEach((voter, address) -> {
                if (!voter.equals(self)) {
                    asked.add(transport.greetingAt(voter, address));
                }
            });
        } catch (UnsupportedOperationException e) {
            LOG.debug("[{}] the transport cannot ask whether a recovery has replaced this node's logs", self, e);
            return List.of(); // an operator has to show this directory to the command then
        }
        CompletableFuture<Boolean> enough = environment.newFuture();
        CompletableFuture.allOf(asked.toArray(new CompletableFuture<?>[0])).thenRun(() -> enough.complete(true));
        asked.forEach(one -> one.thenAccept(answer -> answer.ifPresent(hello ->
                environment.timers().completeOnTimeout(enough, true, MORE_GREETINGS_MILLIS, TimeUnit.MILLISECONDS))));
        environment.join(
                environment.timers().completeOnTimeout(enough, true, FIRST_GREETING_MILLIS, TimeUnit.MILLISECONDS));
        return asked.stream()
                .flatMap(one -> one.getNow(Optional.empty()).stream())
                .toList();
    }

    private void retireIfReplaced(Hello voter) throws IOException {
        UUID newer = voter.incarnation();
        try (StoppedVoter own = StoppedVoter.tryLock(directory, self)) {
            VoterState state = own == null ? null : own.state();
            VoterList list = state == null ? null : state.newest();
            if (own == null || list == null || Succession.generation(list.store()) >= Succession.generation(newer)) {
                return;
            }
            if (Succession.replaces(newer, list.store())
                    || StoppedLogs.lineages(directory).stream().anyMatch(log -> Succession.replaces(newer, log))) {
                own.retire();
                LOG.warn(
                        "[{}] node {} has voters that 'ha-admin recover' has founded in place of this node's. Its old"
                                + " file is kept in {} as replaced-N, and it becomes a new voter",
                        self,
                        voter.node(),
                        VoterFile.directoryIn(directory));
            }
        }
    }

    /**
     * Returns why a log that was just opened has to be set aside; null if it need not, as far as is known now. Blocks
     * for some seconds, once, if the store does not answer.
     */
    public @Nullable String whyLeft(GroupId group, LogStore log) {
        UUID own = log.recovered().lineage();
        if (own == null) {
            return null;
        }
        UUID newer = evidence.stream()
                .map(hello -> hello.groups().get(group))
                .map(identity -> identity == null ? null : identity.lineage())
                .filter(lineage -> lineage != null && Succession.replaces(lineage, own))
                .findFirst()
                .orElseGet(() -> storedInsteadOf(group, new ReplicaId(self, log.logId())));
        return newer == null || !Succession.replaces(newer, own)
                ? null
                : "'ha-admin recover' has replaced the history of this log, which ends at entry "
                        + log.recovered().lastIndex()
                        + ". Its last entries may exist only here; 'ha-admin log lost DIRECTORY'"
                        + " shows them";
    }

    /** Returns the lineage in the store; null if it is not known, or the store counts on this replica. */
    private @Nullable UUID storedInsteadOf(GroupId group, ReplicaId replica) {
        try {
            if (asksStore == null) {
                asksStore = answer(store.records().read(Succession.RECORD)).isPresent();
            }
            return !asksStore
                    ? null
                    : answer(store.read(group))
                            .map(VersionedConfiguration::configuration)
                            .filter(now -> !now.isInSync(replica))
                            .map(Configuration::lineage)
                            .orElse(null);
        } catch (ExecutionException | TimeoutException | UnsupportedOperationException e) {
            asksStore = false;
            LOG.debug("[{}] it is not known yet whether a recovery has replaced its logs: {}", self, e.toString());
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    private <T> T answer(CompletableFuture<T> future)
            throws ExecutionException, TimeoutException, InterruptedException {
        return environment.get(future, STORE_MILLIS, TimeUnit.MILLISECONDS);
    }
}
