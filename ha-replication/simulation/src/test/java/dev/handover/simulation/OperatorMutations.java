package dev.handover.simulation;

import java.util.List;

/** Fixes of voters, starts and recoveries that are taken back. */
final class OperatorMutations {

    private static final String PREVENT = "to.voter.preventFounding(!findings.orphans().isEmpty());";

    /** The fix was in the transport of ha-netty, which is not simulated. This is the same fault one layer above. */
    private static final String DISMISSAL =
            """
            @Override
            public @Nullable String refusalOf(Hello peer) {
                java.util.UUID first = met.putIfAbsent(peer.node(), peer.incarnation());
                if (first != null && !first.equals(peer.incarnation()) && !peer.node().isTool()
                        && (site == null || !site.isOfOtherSite(peer.node()))
                        && !addresses.containsKey(peer.node()) && !voters.addresses().containsKey(peer.node())) {
                    return "not to be connected with " + peer.node() + " any more";
                }
            """;

    static final List<NodeMutation> ALL = List.of(
            NodeMutation.of("voters-founded-twice", LostVoters.class, "voters/internal/Switchboard", PREVENT, ""),
            NodeMutation.of("history-twice", LostVoters.class, "voters/internal/Switchboard", PREVENT, "")
                    .and(
                            "NewGroupCheck",
                            "holders.isEmpty() ? unlessArchived(found) : unlessHeld(holders)",
                            "unlessArchived(found)"),
            NodeMutation.of(
                    "snapshot-of-old-lineage",
                    LostCopies.class,
                    "SnapshotSender",
                    "Objects.requireNonNullElse(replica.lineage(), info.lineage())",
                    "info.lineage()"),
            NodeMutation.of(
                    "recovery-epoch-plus-one",
                    LostVoters.class,
                    "ForcedRecovery",
                    "firstEpoch().epoch(),",
                    "knownEpoch + 1,"),
            NodeMutation.of(
                    "same-copy-twice",
                    LostVoters.class,
                    "FirstEpochs",
                    "Math.max(ticks, known + (missing == Missing.NOTHING ? 1 : MARGIN))",
                    "known + (missing == Missing.NOTHING ? 1 : MARGIN)"),
            NodeMutation.of(
                    "forgotten-group-begins-at-1", ForgottenGroups.class, "StartCheck", ": epoch;", ": firstEpoch;"),
            NodeMutation.of(
                    "stranger-gets-in",
                    Stranger.class,
                    "ClusterGate",
                    "contact.address = isRight ? Address.RIGHT : Address.WRONG;",
                    "contact.address = Address.RIGHT;"),
            NodeMutation.of(
                    "non-voter-cannot-return",
                    RollingRestart.class,
                    "node/Peers",
                    "@Override public @Nullable String refusalOf(Hello peer) {",
                    "private final Map<NodeId, java.util.UUID> met = new java.util.HashMap<>();" + DISMISSAL),
            NodeMutation.of(
                    "refused-start-writes",
                    RefusedStarts.class,
                    "NodeAssembly",
                    "VoterStore.prepare(node, settings.voters, directory, false)",
                    "VoterStore.open(node, settings.voters, directory, false)"),
            NodeMutation.of(
                            "wrong-id-sets-vote-aside",
                            RefusedStarts.class,
                            "NodeAssembly",
                            "StoredGroups.checkOwner(directory, node);",
                            "")
                    .and("VoterThread", "VoterFile.check(directory, self);", "")
                    .and(
                            "VoterFile",
                            "checkOwner(path, header.node(), node);",
                            "if (!node.value().equals(header.node())) { return null; }"),
            NodeMutation.of(
                    "lost-found",
                    FullRestart.class,
                    "StoredGroups",
                    "return list(dataDirectory).stream().anyMatch(StoredGroups::hasHistory);",
                    "return Files.exists(dataDirectory.resolve(\"lost+found\"))"
                            + " || list(dataDirectory).stream().anyMatch(StoredGroups::hasHistory);"));

    private OperatorMutations() {}
}
