package dev.handover.spring.internal.consumers;

import dev.handover.Registration;
import dev.handover.logging.internal.Loggers;
import dev.handover.ops.OpsModel;
import dev.handover.spring.internal.lifecycle.InstanceColour;
import dev.handover.spring.internal.lifecycle.NodeElections;
import dev.handover.spring.internal.methods.Caller;
import dev.handover.spring.internal.methods.JobMethods;
import dev.handover.spring.internal.methods.LeadershipSources;
import dev.handover.spring.internal.methods.MethodProtection;
import dev.handover.spring.internal.methods.Protection;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.core.NativeDetector;
import org.springframework.core.env.Environment;

/** Finds the application's listener containers, and gives a gate to each that follows a colour or a leadership. */
public final class Consumers implements SmartInitializingSingleton, SmartLifecycle, SmartApplicationListener {
    public static final String BEAN = "handoverConsumers";

    private static final Logger LOG = Loggers.of(Consumers.class);

    /** @param owner the registry or the service of bindings, or the container if that is a bean */
    private record Key(Object owner, String id) {}

    private final ConfigurableListableBeanFactory beans;
    private final InstanceColour colour;
    private final Set<String> exempt;
    private final Duration limit;
    private final Map<Key, ContainerGate> gates = new ConcurrentHashMap<>();
    private final List<Listener> exempted = new CopyOnWriteArrayList<>();
    private final ListenerHealth health = new ListenerHealth(gates.values());
    private final StreamBindings bindings;
    private Registration shown = () -> {};
    private volatile boolean running;
    private boolean hasStarted;

    public Consumers(ConfigurableListableBeanFactory beans, Environment environment, InstanceColour colour) {
        this.beans = beans;
        this.colour = colour;
        bindings = new StreamBindings(environment);
        Binder settings = Binder.get(environment);
        exempt = settings.bind(Listener.EXEMPT, Bindable.setOf(String.class)).orElseGet(Set::of);
        limit = settings.bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
                .orElseGet(() -> Duration.ofSeconds(30));
    }

    public ListenerHealth health() {
        return health;
    }

    /** Adds the containers that are beans. Only now is it known which of them a template uses for its replies. */
    @Override
    public void afterSingletonsInstantiated() {
        for (Broker broker : Brokers.PRESENT) {
            for (String name : beans.getBeanNamesForType(broker.registryType(), false, false)) {
                beans.registerDependentBean(name, BEAN); // so that the gates stop first
            }
            beans.getBeansOfType(broker.containerType(), false, false).forEach((name, container) -> {
                if (add(broker, container, container, new Listener(name, List.of())) != null) {
                    beans.registerDependentBean(name, BEAN);
                }
            });
        }
    }

    /** @param startsNow whether the registry would have started the container at once */
    void registered(Object registry, Object endpoint, boolean startsNow) {
        Broker broker = Brokers.ofRegistry(registry.getClass()).orElseThrow();
        Listener listener = broker.describe(endpoint);
        SmartLifecycle container = broker.find(registry, listener.id());
        boolean starts =
                startsNow && (container.isAutoStartup() || (running && broker.startsEveryLateContainer(registry)));
        ContainerGate gate = add(broker, registry, container, listener);
        if (gate != null && running) {
            gate.container().want(starts);
            open(gate);
        } else if (gate == null && starts) {
            container.start();
        }
    }

    /** Returns null if the container runs on every instance. */
    private @Nullable ContainerGate add(Broker broker, Object owner, SmartLifecycle container, Listener described) {
        Object receiver = broker.listenerOf(container);
        if (receiver == null || (!colour.isUsed() && leaderOnlyMethods().isEmpty())) {
            return null;
        }
        Listener listener = described.methods().isEmpty()
                ? Listener.ofClass(described.id(), receiver, Caller::isCallback)
                : described;
        boolean isExempt = exempt.contains(listener.name());
        boolean followsColour = colour.isUsed() && !isExempt;
        boolean hasGate =
                followsColour || (listener.leadership() != null && !sources().runsEverywhere());
        Deliveries deliveries = Deliveries.NONE;
        if (isExempt) {
            exempted.add(listener);
        } else if (!NativeDetector.inNativeImage()) { // which cannot create proxies
            deliveries = hasGate && !broker.repeatsMessages(container) ? counted(listener) : deliveries;
            broker.watch(container, deliveries);
        }
        return hasGate
                ? addGate(owner, listener, broker.control(container, limit, beans), deliveries, followsColour)
                : null;
    }

    private Deliveries counted(Listener listener) {
        String name = listener.name();
        colour.declareListener(name);
        if (listener.canRejectUnobserved()) {
            colour.declareUnjudgedListener(name);
        }
        return new Deliveries(
                (nanos, failed) -> colour.recordMessage(name, nanos, failed),
                () -> colour.declareUnjudgedListener(name),
                System::nanoTime);
    }

    private ContainerGate addGate(
            Object owner, Listener listener, Container container, Deliveries deliveries, boolean followsColour) {
        ContainerGate gate = new ContainerGate(
                listener, container, deliveries, colour, followsColour, beans.getBean(JobMethods.class));
        gates.put(new Key(owner, listener.id()), gate);
        return gate;
    }

    /** Surrounds the binding of an input of Spring Cloud Stream. */
    @Nullable
    Object bind(Object service, Object input, String name, MethodInvocation binding) throws Throwable {
        Listener listener = new Listener(name, List.of());
        if (exempt.contains(name)) {
            exempted.add(listener);
            return binding.proceed();
        } else if (!colour.isUsed() || !bindings.admit(service, input, name)) {
            return binding.proceed();
        }
        Deliveries deliveries = counted(listener);
        Container container = bindings.add(service, input, name, deliveries, limit);
        Object result;
        try {
            result = binding.proceed();
        } catch (Throwable e) {
            bindings.remove(name);
            throw e;
        }
        bindings.bound(name, (Collection<?>) Objects.requireNonNull(result));
        ContainerGate gate = addGate(service, listener, container, deliveries, true);
        if (running) {
            container.want(container.startsByItself());
            open(gate);
        }
        return result;
    }

    void unbind(Object service, String name) {
        remove(service, name);
        bindings.remove(name);
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return type.getName().startsWith("org.springframework.amqp.")
                || type.getName().equals(StreamBinding.CREATED);
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event.getClass().getName().equals(StreamBinding.CREATED)) {
            bindings.created(event.getSource());
        } else {
            gates.values().forEach(gate -> gate.container().onEvent(event));
        }
    }

    /** Notes that a registry stops its containers, which has no effect on those that are held. */
    void stoppedAll(Object registry) {
        gates.forEach((key, gate) -> {
            if (key.owner().equals(registry)) {
                gate.container().want(false);
            }
        });
    }

    void remove(Object registry, String id) {
        exempted.removeIf(listener -> listener.id().equals(id));
        ContainerGate gate = gates.remove(new Key(registry, id));
        if (gate != null) {
            gate.stop();
        }
    }

    private LeadershipSources sources() {
        return beans.getBean(LeadershipSources.class);
    }

    private List<Protection.On> leaderOnlyMethods() {
        return beans.getBeanProvider(MethodProtection.class).stream()
                .flatMap(protection -> protection.methods().stream())
                .filter(method -> method.kind() == Protection.LEADER_ONLY)
                .distinct()
                .toList();
    }

    @Override
    public void start() {
        running = true;
        if (!hasStarted) {
            hasStarted = true;
            declineIdleLeaderships();
            StartReport report = new StartReport(beans, List.copyOf(gates.values()));
            report.warnOfUncontrolled(leaderOnlyMethods());
            if (colour.isUsed()) {
                report.nameWorkOfBothColours(exempt, exempted, bindings.unheld());
            }
        }
        beans.getBeanProvider(OpsModel.class).ifUnique(model -> shown = model.items(health::items));
        for (ContainerGate gate : gates.values()) {
            if (gate.container().startsByItself()) {
                gate.container().want(true);
            }
            open(gate);
        }
    }

    private void open(ContainerGate gate) {
        String name = gate.listener().leadership();
        gate.start(name == null || sources().runsEverywhere() ? null : sources().get(name));
    }

    /** Prefers other leaders where this instance has only listeners that it does not start, as a web instance may. */
    private void declineIdleLeaderships() {
        Set<Method> idle = new HashSet<>();
        gates.values().forEach(gate -> idle.addAll(gate.listener().methods()));
        gates.values().stream()
                .filter(gate -> gate.container().startsByItself())
                .forEach(gate -> gate.listener().methods().forEach(idle::remove));
        NodeElections elections = idle.isEmpty() ? null : NodeElections.in(beans);
        if (elections != null) {
            leaderOnlyMethods().stream()
                    .collect(Collectors.groupingBy(Protection.On::name))
                    .forEach((name, methods) -> {
                        if (methods.stream().map(Protection.On::method).allMatch(idle::contains)) {
                            elections.decline(name, true);
                        }
                    });
        }
    }

    @Override
    public void stop() {
        running = false;
        shown.close();
        gates.values().forEach(ContainerGate::stop);
        if (!Polling.until(limit, () -> gates.values().stream().allMatch(ContainerGate::hasEnded))) {
            LOG.warn(
                    "Not all listeners have stopped within {}; the stop goes on. Check the broker, or raise"
                            + " spring.lifecycle.timeout-per-shutdown-phase",
                    limit);
            gates.values().forEach(ContainerGate::interrupt);
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
