package dev.handover;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/** A fifth of a property's tries outside {@code -Plong}; see {@link Repetitions}. */
public final class FewerTries implements AroundPropertyHook {
    @Override
    public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property) {
        int all = context.attributes().tries().orElseThrow();
        context.attributes().setTries(Repetitions.of(Math.max(1, all / 5), all));
        return property.execute();
    }
}
