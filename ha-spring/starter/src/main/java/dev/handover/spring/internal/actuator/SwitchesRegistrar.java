package dev.handover.spring.internal.actuator;

import dev.handover.breakers.internal.BreakerSwitches;
import dev.handover.guard.EndpointGroup;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardRegistry;
import dev.handover.replication.HaNode;
import dev.handover.spring.internal.guards.ApplicationResilience;
import dev.handover.spring.internal.methods.GuardBeans;
import dev.handover.spring.internal.methods.MethodProtection;
import dev.handover.spring.internal.methods.Protection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Lets all breakers of the application obey the operators' switches, before its server, listeners and jobs start. They
 * obey until the node closes, because other beans may still make calls while they are destroyed.
 */
public final class SwitchesRegistrar implements SmartInitializingSingleton {
    private final ConfigurableListableBeanFactory beans;
    private final @Nullable BreakerSwitches switches;

    /** @param node null if the application has none */
    public SwitchesRegistrar(@Nullable HaNode node, ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        switches = node == null || node.continuity() == null ? null : BreakerSwitches.of(node); // null from a mock
        if (switches != null) { // before OpsModel.guards, whose wait would also delay an application without breakers
            beans.getBeanProvider(GuardRegistry.class).forEach(switches::follow);
        }
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (switches == null) {
            return;
        }
        List<GuardRegistry> plain = ApplicationResilience.ofPlainBreakers(beans);
        List<Guard> guards = new ArrayList<>(beans.getBeansOfType(Guard.class).values());
        for (EndpointGroup<?> group : beans.getBeansOfType(EndpointGroup.class).values()) {
            group.endpoints().forEach(endpoint -> group.guard(endpoint.name()).ifPresent(guards::add));
        }
        guards.stream().map(Guard::registry).filter(Objects::nonNull).distinct().forEach(switches::follow);
        plain.forEach(switches::follow);
        GuardBeans known = beans.getBeanProvider(GuardBeans.class).getIfUnique();
        if (known != null && beans.getSingleton(MethodProtection.BEAN) instanceof MethodProtection protection) {
            protection.methods().stream()
                    .filter(method -> method.kind() == Protection.GUARDED)
                    .forEach(method -> switches.declare(known.nameOf(method.name())));
        }
        if (!plain.isEmpty() || !switches.names().isEmpty() || (known != null && known.isRegistryInjected())) {
            switches.awaitFirstRead();
        }
    }
}
