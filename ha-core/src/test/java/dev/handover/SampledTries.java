package dev.handover;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/** Runs a property in all three tiers, in the first one with a fifth of its tries. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Tag(Repetitions.SAMPLED)
@AddLifecycleHook(SampledTries.Hook.class)
public @interface SampledTries {

    /** Sets the number of tries. */
    final class Hook implements AroundPropertyHook {
        private static final int JQWIK_DEFAULT = 1000;

        @Override
        public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property) {
            int all = context.attributes().tries().orElse(JQWIK_DEFAULT);
            context.attributes().setTries(Repetitions.of(Math.max(1, all / 5), all, all));
            return property.execute();
        }
    }
}
