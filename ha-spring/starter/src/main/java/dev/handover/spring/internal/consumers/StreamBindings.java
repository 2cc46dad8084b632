package dev.handover.spring.internal.consumers;

import dev.handover.Registration;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;

/** The inputs of Spring Cloud Stream on an instance with a colour, by name. Any thread. */
final class StreamBindings {
    private record Input(StreamBinding binding, Registration watched) {}

    private final Map<String, Input> inputs = new ConcurrentHashMap<>();
    private final Set<String> unheld = ConcurrentHashMap.newKeySet();
    private final Environment environment;

    StreamBindings(Environment environment) {
        this.environment = environment;
    }

    /** Returns whether the input can be held, and remembers its name otherwise. */
    boolean admit(Object service, Object input, String name) {
        boolean canBeHeld = StreamBinding.canBeHeld(service, input, name);
        if (!canBeHeld) {
            unheld.add(name);
        }
        return canBeHeld;
    }

    Set<String> unheld() {
        return Set.copyOf(unheld);
    }

    /** Takes control of an input before it is bound. */
    Container add(Object service, Object input, String name, Deliveries deliveries, Duration limit) {
        StreamBinding binding = new StreamBinding(service, name);
        inputs.put(name, new Input(binding, ChannelOutcomes.watch(input, deliveries)));
        return new Container(binding, limit, autoStartup -> {}) {
            @Override
            @Nullable
            String keepMessages() {
                return binding.startsAtLatest(environment)
                        ? "a new group starts at the latest offset. Set the binding's start-offset to earliest"
                        : null;
            }

            @Override
            @Nullable
            Fault fault() {
                return binding.fault();
            }
        };
    }

    void bound(String name, Collection<?> bindings) {
        Objects.requireNonNull(inputs.get(name)).binding().bound(bindings);
    }

    /** Only an event shows a binding that was created in a later attempt. */
    void created(Object binding) {
        String name = StreamBinding.inputName(binding);
        Input input = name == null ? null : inputs.get(name);
        if (input != null) {
            input.binding().add(binding);
        }
    }

    void remove(String name) {
        Input input = inputs.remove(name);
        if (input != null) {
            input.watched().close();
            input.binding().unbound();
        }
    }
}
