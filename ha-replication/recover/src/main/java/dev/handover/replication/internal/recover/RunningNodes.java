package dev.handover.replication.internal.recover;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.replication.admin.AdminRefusedException;
import dev.handover.replication.admin.VoterClient;
import dev.handover.replication.admin.internal.AdminClient;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import dev.handover.replication.recovery.internal.PortProbe;
import dev.handover.replication.voters.internal.Voters;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Finds nodes that still run, and explains why the command does not go on beside them. Blocks. */
final class RunningNodes {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    /** Longer than a database or ZooKeeper lists a killed node by default. */
    private static final Duration ANNOUNCEMENT = Duration.ofSeconds(45);

    private final RecoverySettings settings;
    private final Operator operator;
    private final Environment environment;
    private final Set<String> silent = new TreeSet<>();

    RunningNodes(RecoverySettings settings, Operator operator) {
        this.settings = settings;
        this.operator = operator;
        environment = settings.environment();
    }

    /** Returns the addresses whose hosts have not answered, so that a node may still run there. */
    Set<String> silent() {
        return silent;
    }

    /** Refuses if a process listens at the address of a voter other than this one. */
    void checkVoters(@Nullable NodeId except) throws IOException {
        Voters voters = settings.voters();
        if (voters != null) {
            for (Map.Entry<NodeId, InetSocketAddress> voter : voters.addresses().entrySet()) {
                if (!voter.getKey().equals(except)) {
                    check(
                            voter.getKey(),
                            voter.getValue().getHostString(),
                            voter.getValue().getPort());
                }
            }
        }
    }

    /** Refuses if a process listens where a leader was whose directory is not locked by this command. */
    void checkLeaders(Collection<StoredGroup> groups, Set<NodeId> shown) throws IOException {
        Set<String> checked = new TreeSet<>();
        for (StoredGroup group : groups) {
            String address = group.committed() == null ? "" : group.committed().address();
            Configuration configuration = group.configuration();
            int colon = address.lastIndexOf(':');
            if (configuration != null
                    && !group.isDisposable()
                    && !shown.contains(configuration.leader().node())
                    && !isVoter(configuration.leader().node())
                    && address.matches(".+:[0-9]{1,5}")
                    && checked.add(address)) {
                check(
                        configuration.leader().node(),
                        address.substring(0, colon),
                        Integer.parseInt(address.substring(colon + 1)));
            }
        }
    }

    private boolean isVoter(NodeId node) {
        return settings.voters() != null && settings.voters().addresses().containsKey(node);
    }

    /** Refuses if a node runs that the service lists. Waits for the end of the announcements of killed nodes. */
    void checkAnnounced(ConfigurationStore service, Collection<NodeId> shown) throws IOException {
        long since = environment.nanoTime();
        List<Member> left = announced(service, shown);
        for (Member member : left) {
            check(member.node(), member.host(), member.port());
        }
        if (!left.isEmpty()) {
            operator.say(
                    "Waiting until " + service.description().name() + " no longer lists the nodes " + ids(left) + ".");
        }
        while (!left.isEmpty()) {
            if (environment.nanoTime() - since >= ANNOUNCEMENT.toNanos()) {
                throw refusal("the nodes " + ids(left) + " still run, because "
                        + service.description().name() + " lists them");
            }
            Waits.sleep(environment, Duration.ofMillis(500));
            left = announced(service, shown);
        }
    }

    private static List<NodeId> ids(List<Member> members) {
        return members.stream().map(Member::node).toList();
    }

    private static List<Member> announced(ConfigurationStore store, Collection<NodeId> except) throws IOException {
        CompletableFuture<List<Member>> first = new CompletableFuture<>();
        Registration watch = store.membership().watch(first::complete);
        try {
            return Waits.answer(store, first).stream()
                    .filter(member -> !member.logs().isEmpty() && !except.contains(member.node()))
                    .toList();
        } finally {
            watch.close();
        }
    }

    private void check(NodeId node, String host, int port) throws RefusalException {
        String address = host + ":" + port;
        if (settings.stopped().contains(address)) {
            return;
        }
        try {
            PortProbe.of(environment).connect(InetSocketAddress.createUnresolved(host, port), (int) TIMEOUT.toMillis());
        } catch (ConnectException e) {
            return; // the host has refused the connection, so no process listens there
        } catch (IOException e) {
            if (settings.lost().contains(node)) {
                silent.add(node + " at " + address);
            }
            return;
        }
        throw refusal("node " + node + " runs at " + address + " (if that is another program, add --stopped " + address
                + ")");
    }

    /** Returns the refusal for a node that runs, with what the nodes say of their groups. */
    RefusalException refusal(String evidence) {
        String state;
        try {
            state = state();
        } catch (IOException e) {
            state = "";
            operator.say("The running nodes cannot be asked: " + IoErrors.reason(e));
        }
        return new RefusalException(evidence + ". " + state + "This command needs all nodes stopped, because a"
                + " running one would lose what it acknowledges. Nothing was changed");
    }

    private String state() throws IOException {
        ConfigurationStore service = settings.service();
        if (service != null) {
            return state(service);
        }
        try (ConfigurationStore voters = VoterClient.connect(
                operator.transport(null), settings.cluster(), String.valueOf(settings.voters()), TIMEOUT)) {
            return state(voters);
        }
    }

    private String state(ConfigurationStore store) throws IOException {
        List<Member> members = announced(store, List.of());
        Map<NodeId, InetSocketAddress> addresses = new TreeMap<>();
        members.forEach(one -> addresses.put(one.node(), InetSocketAddress.createUnresolved(one.host(), one.port())));
        List<StoredGroup> groups = StoredGroup.readAll(store);
        List<GroupId> without = new ArrayList<>();
        try (AdminClient client =
                new AdminClient(operator.transport(null), settings.cluster(), addresses, TIMEOUT, store)) {
            for (StoredGroup group : groups) {
                Configuration now = group.configuration();
                if (now == null
                        || !now.followsOtherSite()
                                && !leads(client, addresses, now.leader().node(), group)) {
                    without.add(group.group());
                }
            }
        }
        if (groups.isEmpty()) {
            return "";
        }
        return without.isEmpty()
                ? "The cluster works: each group has a leader, so it needs no recovery. "
                : "The groups " + without + " have no leader. ";
    }

    private static boolean leads(
            AdminClient client, Map<NodeId, InetSocketAddress> answering, NodeId node, StoredGroup group) {
        try {
            return answering.containsKey(node)
                    && "LEADER"
                            .equals(client.ask(node, group.group(), AdminVerb.STATUS, "")
                                    .get("role"));
        } catch (AdminRefusedException e) {
            return false; // it has not joined the group
        } catch (IOException e) {
            answering.remove(node); // so that its other groups do not wait for it
            return false;
        }
    }
}
