package dev.handover.ops.internal.verdict;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Profile;
import dev.handover.continuity.internal.risk.ClusterFacts;
import dev.handover.coordination.StoreDescription;
import dev.handover.coordination.VoterStatus;
import dev.handover.jobs.internal.JobStatus;
import dev.handover.ops.internal.verdict.Finding.Kind;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a node or a tool knows of a cluster.
 *
 * @param observer the node that looks; null for a tool
 * @param records only its methods that do not wait are used; null if they cannot be read
 * @param reached nodes that are known to run, also if the configuration store says otherwise
 * @param ended nodes that are known not to run, also if the store still announces them
 * @param silent announced nodes that do not answer the observer, each with the reason
 * @param blindSpots what the observer cannot see
 * @param reporting nodes whose findings are current
 * @param elections the groups that are known to have no state
 * @param hosts names instances, also those that have ended
 * @param hasDisposableGroups whether the store shows that, although no node may run
 */
public record Observation(
        @Nullable NodeId observer,
        ClusterFacts facts,
        @Nullable Continuity records,
        List<Finding> findings,
        Set<NodeId> reached,
        Set<NodeId> ended,
        SortedMap<NodeId, String> silent,
        Problems blindSpots,
        Set<NodeId> reporting,
        List<JobStatus> jobs,
        Set<GroupId> elections,
        Function<NodeId, String> hosts,
        StoreDescription store,
        boolean hasDisposableGroups) {

    boolean isUp(NodeId node) {
        VoterStatus voters = facts.voters();
        boolean isCut = voters != null && voters.disconnected().contains(node);
        boolean votes = voters != null && isVoter(node) && !voters.missing().containsKey(node);
        boolean isAnnounced = facts.members().containsKey(node);
        return reached.contains(node) || (!ended.contains(node) && !isCut && (votes || isAnnounced));
    }

    boolean isVoter(NodeId node) {
        return facts.voters() != null && facts.voters().voters().contains(node);
    }

    boolean lacksVoters() {
        return facts.voters() != null && !facts.voters().canDecide();
    }

    /** Returns whether the configuration store does not answer the observer. */
    boolean lacksStore() {
        return lacksVoters() || !facts.storeProblem().isEmpty();
    }

    /** Returns whether the observer has lost a leader and its peers, which may be taking over its own groups. */
    boolean isSplit() {
        return !silent.isEmpty()
                && findings(Kind.LEADERLESS).stream().anyMatch(one -> one.node().equals(observer) && one.epoch() > 0);
    }

    /** Returns whether the nodes are disposable, so that none of them can be started again. */
    boolean isDisposable() {
        return hasDisposableGroups || facts.members().keySet().stream().anyMatch(facts::isDisposable);
    }

    /** Returns a command line for this cluster. */
    String admin(String command) {
        return shortened(facts.admin(command));
    }

    /** Returns the command line of a recovery. It names the store, because the nodes are stopped for it. */
    String recover(Collection<NodeId> lost) {
        Optional<NodeId> up = Stream.concat(
                        Stream.ofNullable(observer),
                        facts.members().keySet().stream().sorted())
                .filter(node -> isUp(node) && !lost.contains(node))
                .findFirst();
        Optional<NodeId> example = up.or(() -> lost.stream().findFirst());
        String directory = example.map(facts.profiles()::get)
                .map(Profile::dataDirectory)
                .filter(path -> path.matches("/[A-Za-z0-9_./-]+"))
                .orElse("DATA_DIRECTORY");
        boolean needsKeys = facts.profiles().values().stream().anyMatch(Profile::archiveEncrypted);
        return facts.admin("recover " + example.map(NodeId::value).orElse("NODE") + "=" + directory
                + (needsKeys ? " --archive-keys KEY_FILE" : "")
                + (lost.isEmpty() || up.isEmpty() // some node has to take part
                        ? ""
                        : lost.stream().map(NodeId::value).collect(Collectors.joining(",", " --lost ", ""))));
    }

    /** Replaces the voters in a command line by one node, if its release can name them. */
    String shortened(String commandLine) {
        String store = facts.adminOptions().replaceFirst(" --tls-.*", "");
        if (!store.startsWith("--voters ")) {
            return commandLine;
        }
        return facts.profiles().values().stream()
                .filter(profile -> profile.running() && isUp(profile.node()))
                .filter(profile -> profile.part(FindingsPart.NAME).isPresent())
                .map(Profile::address)
                .findFirst()
                .map(address -> commandLine.replace(store, "--address " + address))
                .orElse(commandLine);
    }

    List<Finding> findings(Kind kind) {
        return findings.stream().filter(finding -> finding.kind() == kind).toList();
    }
}
