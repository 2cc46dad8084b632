package dev.handover.continuity;

import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.continuity.Dependency.Kind;
import dev.handover.continuity.Dependency.State;
import dev.handover.continuity.internal.dependency.BreakerMonitor;
import dev.handover.continuity.internal.dependency.DependencyProfile;
import dev.handover.continuity.internal.dependency.DependencyText;
import dev.handover.continuity.internal.dependency.MonitoredDependency;
import dev.handover.fencing.JdbcFence;
import dev.handover.guard.EndpointGroup;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardRegistry;
import dev.handover.leadership.LeadershipSource;
import dev.handover.logging.internal.Loggers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * What an instance depends on, and what stops working without it.
 *
 * <pre>{@code
 * Dependencies dependencies = node.continuity().dependencies();
 * dependencies.add(Guard.named("payments").critical().build(), "checkout");
 * dependencies.add(new JdbcFence(dataSource, "billing"), "invoices", "refunds");
 * System.out.println(dependencies.toMermaid());
 * }</pre>
 *
 * <p>The logs of a node and its configuration store are added automatically. The last arguments of each {@code add}
 * name what stops working, each in 1 to 200 characters; other lengths cause an {@link IllegalArgumentException}.
 * Closing the registration removes what was added. Dependencies of the same kind and name are shown as one. See
 * {@code docs/operations/prevention.md}. The operations page shows up to 20 logs and 200 others.
 *
 * <p>Any thread may call the methods, and none blocks. There is no thread: asking for the state starts the probes that
 * are due, and a later call has their results. {@code OpsModel} and Spring Boot ask once a second.
 */
public final class Dependencies {
    private static final Logger LOG = Loggers.of(Dependencies.class);
    private static final int MAX_LENGTH = 200;
    private static final Comparator<Dependency> ORDER =
            Comparator.comparing(Dependency::kind).thenComparing(Dependency::name);

    private final String instance;
    private final BreakerMonitor breakers;
    private final List<Supplier<List<MonitoredDependency>>> added = new CopyOnWriteArrayList<>();
    private final List<Dependency> named = new CopyOnWriteArrayList<>();
    private final AtomicReference<List<String>> lost = new AtomicReference<>(List.of());
    private volatile Supplier<List<Dependency>> ofNode = List::of;

    private Dependencies(String instance, BreakerMonitor breakers) {
        this.instance = instance;
        this.breakers = breakers;
    }

    /** Returns those of a node, which its application adds to. */
    static Dependencies of(NodeId self, BreakerMonitor breakers) {
        return new Dependencies(self.value(), breakers);
    }

    /** Returns an empty map for an application without a node. The name is that of the instance in the diagram. */
    public static Dependencies withoutNode(String instance) {
        return new Dependencies(checked("name", instance), new BreakerMonitor((guard, isOpen) -> {}));
    }

    /** Sets where the node's logs and its configuration store are found. */
    void ofNode(Supplier<List<Dependency>> supplier) {
        ofNode = supplier;
    }

    /** Publishes the dependencies and their risks in the profile of the node. */
    void publishIn(Profiles profiles) {
        profiles.part(DependencyProfile.PART, () -> DependencyProfile.encode(declared()));
        profiles.risks(() -> DependencyProfile.risks(instance, watched()));
    }

    /**
     * Returns the dependencies that a node has published in its profile. Their state is unknown. Of its logs, only
     * those are there for which the application has named what stops.
     */
    public static List<Dependency> published(Profile profile) {
        return DependencyProfile.decode(profile.part(DependencyProfile.PART).orElse(""));
    }

    /** Adds the service behind a guard. */
    public Registration add(Guard guard, String... stops) {
        return add(MonitoredDependency.of(guard, checked(stops)));
    }

    /** Adds a service with several endpoints. */
    public Registration add(EndpointGroup<?> group, String... stops) {
        return add(MonitoredDependency.of(group, checked(stops)));
    }

    /** Adds the database behind a fence. */
    public Registration add(JdbcFence fence, String... stops) {
        return add(MonitoredDependency.of(fence, checked(stops)));
    }

    /** Adds a leadership without a log, such as an election in ZooKeeper. It is never critical. */
    public Registration add(String name, LeadershipSource election, String... stops) {
        return add(MonitoredDependency.of(
                checked("name", name), Objects.requireNonNull(election, "election"), checked(stops)));
    }

    /** Adds all guards and groups of endpoints of a registry, including those that are registered later. */
    public Registration add(GuardRegistry registry) {
        Objects.requireNonNull(registry, "registry");
        return addAll(() -> MonitoredDependency.in(registry));
    }

    /**
     * Names what stops working without a log, or without something else that is added in another place. While nothing
     * of that kind has the name, it is shown as unknown.
     */
    public Registration add(Kind kind, String name, String... stops) {
        Dependency entry = new Dependency(
                Objects.requireNonNull(kind, "kind"),
                checked("name", name),
                false,
                State.UNKNOWN,
                "this instance has not used it yet",
                checked(stops));
        named.add(entry);
        return () -> removeSame(named, entry);
    }

    private Registration add(MonitoredDependency one) {
        List<MonitoredDependency> only = List.of(one);
        return addAll(() -> only);
    }

    private Registration addAll(Supplier<List<MonitoredDependency>> some) {
        added.add(some);
        return () -> removeSame(added, some);
    }

    /** Removes by identity, so that closing a registration twice does not remove an equal one. */
    @SuppressWarnings("ReferenceEquality")
    private static <T> void removeSame(List<T> list, T element) {
        list.removeIf(each -> each == element);
    }

    /** Returns all dependencies in their present state, sorted by kind and name. */
    public List<Dependency> list() {
        return merged(watched().map(MonitoredDependency::now));
    }

    /** Returns what is published, and starts no probe. Other logs are left out, because there may be thousands. */
    private List<Dependency> declared() {
        Set<Dependency> ofApplication = new TreeSet<>(ORDER);
        ofApplication.addAll(named);
        return merged(watched().map(MonitoredDependency::declared)).stream()
                .filter(one -> one.kind() != Kind.LOG || ofApplication.contains(one))
                .toList();
    }

    private List<Dependency> merged(Stream<Dependency> ofApplication) {
        Map<Dependency, Dependency> all = new TreeMap<>(ORDER);
        Stream.concat(ofApplication, ofNode.get().stream()).forEach(one -> all.merge(one, one, Dependencies::worse));
        for (Dependency one : named) {
            all.merge(one, one, Dependencies::joined);
        }
        return List.copyOf(all.values());
    }

    private static Dependency worse(Dependency one, Dependency other) {
        return other.state().compareTo(one.state()) > 0 ? joined(other, one) : joined(one, other);
    }

    /** Returns the first one with what stops without either. */
    private static Dependency joined(Dependency first, Dependency other) {
        List<String> stops = new ArrayList<>(first.stops());
        stops.addAll(other.stops());
        return new Dependency(
                first.kind(), first.name(), first.critical() || other.critical(), first.state(), first.detail(), stops);
    }

    private Stream<MonitoredDependency> watched() {
        return added.stream().flatMap(some -> some.get().stream());
    }

    /** Makes open circuit breakers part of the incidents. */
    void checkBreakers() {
        breakers.checkGuards(
                watched().flatMap(one -> one.guards().get().stream()).toList());
    }

    /**
     * Returns why this instance should take no traffic: the critical guards, groups of endpoints and databases that are
     * down. Empty if there are none. Logs are left to the health checks, which ask the other nodes.
     */
    public Optional<String> outage() {
        checkBreakers();
        List<Dependency> down = watched()
                .filter(one -> one.kind() != Kind.ELECTION) // has no probe, and is never critical
                .map(MonitoredDependency::now)
                .filter(one -> one.critical() && one.state() == State.DOWN)
                .sorted(ORDER)
                .toList();
        List<String> names = down.stream().map(Dependencies::label).distinct().toList();
        String reason = down.stream()
                .map(one -> "critical " + label(one) + " is down: " + one.detail())
                .distinct()
                .collect(Collectors.joining("; "));
        if (!lost.getAndSet(names).equals(names)) {
            if (down.isEmpty()) {
                LOG.info("[{}] no critical dependency is known to be down any more", instance);
            } else {
                LOG.warn("[{}] this instance is not ready: {}", instance, reason);
            }
        }
        return down.isEmpty() ? Optional.empty() : Optional.of(reason);
    }

    private static String label(Dependency one) {
        return one.kind() + " '" + one.name() + "'";
    }

    /**
     * Returns the {@link #list} as a JSON object in ASCII. Characters that are special in HTML are escaped. Each
     * element of {@code dependencies} has {@code kind}, {@code name}, {@code critical}, {@code state}, {@code detail}
     * and {@code stops}.
     */
    public String toJson() {
        return DependencyText.json(instance, list());
    }

    /**
     * Returns the {@link #list} as a flowchart for <a href="https://mermaid.js.org">Mermaid</a>, in ASCII. Beyond
     * Mermaid's 500 edges or 50,000 characters, it has the dependencies in the worst state, and counts the others.
     *
     * <p>An arrow leads from a function to what it needs, and a thick one from the instance to what is critical.
     */
    public String toMermaid() {
        return DependencyText.mermaid(instance, list());
    }

    private static List<String> checked(String[] stops) {
        return Stream.of(stops).map(one -> checked("what stops", one)).toList();
    }

    private static String checked(String what, String text) {
        if (Objects.requireNonNull(text, what).isBlank() || text.length() > MAX_LENGTH) {
            throw new IllegalArgumentException(what + ", '" + text + "', has " + text.length()
                    + " characters; use 1 to " + MAX_LENGTH + ", not only blanks");
        }
        return text;
    }
}
