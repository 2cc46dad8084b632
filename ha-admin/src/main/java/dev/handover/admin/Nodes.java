package dev.handover.admin;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.admin.internal.settings.Setting;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.netty.TlsOptions;
import dev.handover.netty.internal.ProcessKey;
import dev.handover.replication.admin.AdminRefusedException;
import dev.handover.replication.admin.internal.AdminClient;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import dev.handover.replication.transport.Transport;
import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The nodes that announce themselves in the configuration store, and the connections to them. */
final class Nodes implements Closeable {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Returns the name of the cluster, which the nodes require of everybody who connects. */
    static String cluster(Arguments arguments) {
        boolean usesDatabase = arguments.has(Database.OPTION) && !arguments.has("--voters");
        return Objects.requireNonNullElse(
                arguments.get("--node-cluster"), usesDatabase ? Database.cluster(arguments) : "default");
    }

    /**
     * How connections to the nodes are secured.
     *
     * @param host the machine that connects
     * @param tls null without certificates
     * @param checksHost whether the certificates of the nodes name their hosts instead of their ids
     * @param secret that of voters and second sites; null if it is not set
     */
    record Security(Host host, @Nullable TlsOptions tls, boolean checksHost, @Nullable String secret) {
        static Security of(Arguments arguments) throws IOException {
            String check = Objects.requireNonNullElse(arguments.get("--tls-check"), "node");
            if (!check.equals("node") && !check.equals("host") && !check.equals("shared")) {
                throw new IllegalArgumentException(
                        "--tls-check '" + check + "' is neither 'node' nor 'host' nor 'shared'");
            }
            if (!arguments.has("--tls-certificate") && !arguments.has("--tls-key") && !arguments.has("--tls-trust")) {
                return new Security(
                        arguments.host(), null, false, ProcessKey.secret(arguments.get(Setting.SECRET.option())));
            }
            TlsOptions tls = TlsOptions.pem(
                    Path.of(arguments.required("--tls-certificate")),
                    Path.of(arguments.required("--tls-key")),
                    Path.of(arguments.required("--tls-trust")));
            TlsOptions.PeerCheck rule = TlsOptions.PeerCheck.valueOf(check.toUpperCase(Locale.ROOT));
            return new Security(arguments.host(), tls.check(rule), rule == TlsOptions.PeerCheck.HOST, null);
        }

        /** Returns a transport that listens at the address, or only dials if that is null. */
        Transport transport(@Nullable InetSocketAddress address) {
            return host.transport(address, tls, secret);
        }

        /** Returns advice about the TLS options that may have caused the problem; empty if there is none. */
        String hint(String problem) {
            if (problem.contains("does not name node " + NodeId.TOOL)) {
                return ". For ha-admin, give its own certificate in --tls-certificate and --tls-key. With the"
                        + " certificate that disposable instances share, add --tls-check shared";
            } else if (problem.contains("does not name node")) {
                return ". If the certificates of the nodes name their hosts, add --tls-check host. If they share one,"
                        + " give that one and --tls-check shared";
            } else if (tls != null) {
                return problem.contains("does not speak TLS") || problem.contains("If it has made its own")
                        ? ". If the nodes have no certificates, leave out --tls-certificate, --tls-key and --tls-trust"
                        : "";
            }
            return problem.contains("speaks TLS") ? ". Give --tls-certificate, --tls-key and --tls-trust" : "";
        }
    }

    /** Returns the nodes that run. */
    static List<Member> announced(ConfigurationStore store) throws IOException {
        Store.answer(store.groups(), store); // reports why the store refuses, whereas a watch would only wait
        CompletableFuture<List<Member>> first = new CompletableFuture<>();
        Registration watch = store.membership().watch(first::complete);
        try {
            return Store.answer(first, store);
        } finally {
            watch.close();
        }
    }

    /** The settings for connections to the nodes. */
    record Access(ConfigurationStore store, String cluster, Security security) {
        Nodes connect() throws IOException {
            return new Nodes(this, announced(store));
        }
    }

    /** The status that a node reports for its replica of a group, or the reason why it does not answer. */
    record Status(
            Member member, GroupId group, Map<String, String> fields, @Nullable String problem, boolean hasEnded) {
        String field(String name) {
            return fields.getOrDefault(name, "");
        }

        boolean is(String name) {
            return Boolean.parseBoolean(field(name));
        }

        /** Returns a numeric field; 0 if it is missing. */
        long number(String name) {
            return Long.parseLong(fields.getOrDefault(name, "0"));
        }
    }

    private final Access access;
    private final List<Member> members;
    private final AdminClient client;

    private Nodes(Access access, List<Member> members) throws IOException {
        this.access = access;
        this.members = members;
        Map<NodeId, InetSocketAddress> addresses = new TreeMap<>();
        for (Member member : members) {
            addresses.put(member.node(), InetSocketAddress.createUnresolved(member.host(), member.port()));
        }
        client = new AdminClient(
                access.security().transport(null), access.cluster(), addresses, TIMEOUT, access.store());
    }

    List<Member> members() {
        return members;
    }

    private String name() {
        return access.store().description().name();
    }

    /**
     * Returns the announcement of a node.
     *
     * @throws IOException if the node is not announced
     */
    Member member(NodeId node) throws IOException {
        return members.stream()
                .filter(member -> member.node().equals(node))
                .findFirst()
                .orElseThrow(() -> new IOException(
                        "node " + node + " is not announced in " + name() + ": it does not run, or cannot reach "
                                + (access.store().description().isPlural() ? "them" : "it")));
    }

    /**
     * Sends a request to a node and returns the fields of its answer.
     *
     * @throws RefusedException if the node has refused the request; nothing was changed
     */
    Map<String, String> ask(NodeId node, GroupId group, AdminVerb verb, String argument)
            throws IOException, RefusedException {
        return ask(node, group, verb, argument, TIMEOUT);
    }

    Map<String, String> ask(NodeId node, GroupId group, AdminVerb verb, String argument, Duration timeout)
            throws IOException, RefusedException {
        member(node);
        try {
            return client.ask(node, group, verb, argument, timeout);
        } catch (AdminRefusedException e) {
            throw new RefusedException(Objects.toString(e.getMessage()));
        } catch (IOException e) {
            throw new IOException(e.getMessage() + access.security().hint(Objects.toString(e.getMessage())), e);
        }
    }

    /**
     * Requests the status of these groups from all nodes at the same time. Each node is asked about the groups that it
     * has joined, one after the other. A node that does not answer is not asked again.
     */
    List<Status> statuses(Collection<GroupId> groups) throws IOException {
        Environment environment = access.security().host().environment();
        List<CompletableFuture<List<Status>>> tasks = new ArrayList<>();
        for (Member member : members) {
            Executor thread =
                    task -> environment.newThread("ask " + member.node(), task).start();
            tasks.add(CompletableFuture.supplyAsync(() -> statuses(member, groups), thread));
        }
        List<Status> all = new ArrayList<>();
        try {
            for (CompletableFuture<List<Status>> task : tasks) {
                all.addAll(environment.get(task));
            }
        } catch (ExecutionException e) {
            throw new IOException("the nodes could not be asked: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        return all;
    }

    private List<Status> statuses(Member member, Collection<GroupId> groups) {
        List<Status> statuses = new ArrayList<>();
        String silence = null;
        boolean hasEnded = false;
        for (GroupId group : groups) {
            if (!member.logs().containsKey(group)) {
                continue;
            }
            Map<String, String> fields = Map.of();
            String problem = silence;
            if (silence == null) {
                try {
                    fields = ask(member.node(), group, AdminVerb.STATUS, "");
                } catch (RefusedException e) {
                    problem = e.getMessage();
                } catch (IOException e) {
                    problem = e.getMessage();
                    silence = problem;
                    hasEnded = e.getCause() != null && e.getCause().getCause() instanceof ConnectException;
                }
            }
            statuses.add(new Status(member, group, fields, problem, hasEnded));
        }
        return statuses;
    }

    @Override
    public void close() {
        client.close();
    }
}
