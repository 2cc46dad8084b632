package dev.handover.spring.internal.methods;

import dev.handover.logging.internal.Loggers;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Handles methods that would run without the protection that their annotation promises. They are refused, unless the
 * application allows them or the test uses only a slice of the application.
 */
public final class UnprotectedMethods {
    static final String KEY = "handover.allow-unprotected-methods";

    private static final Logger LOG = Loggers.of(UnprotectedMethods.class);
    private static final String OTHERWISE =
            " To run it unprotected, on every instance, as in development or in a test, set " + KEY + "=true.";

    private final boolean allowed;
    private final boolean testSlice;
    private final Set<String> running = new TreeSet<>();
    private boolean told;

    UnprotectedMethods(Environment environment, boolean testSlice) {
        this.allowed = areAllowed(environment);
        this.testSlice = testSlice;
    }

    public static boolean areAllowed(Environment environment) {
        return Binder.get(environment).bind(KEY, Boolean.class).orElse(false);
    }

    /**
     * Reports that nothing protects the method.
     *
     * @throws UnprotectedMethodException unless the method may run unprotected
     */
    synchronized void found(Protection.On method, String bean, String reason, String remedy) {
        if (testSlice) {
            LOG.debug("{} of bean '{}' runs unprotected in this test slice: {}", method.label(), bean, reason);
            return;
        }
        if (!allowed) {
            throw refusal(method, bean, reason, remedy + OTHERWISE);
        }
        if (running.add(method.rule() + " " + method.label()) && told) {
            logWarning(); // the bean was created after the first warning
        }
    }

    static UnprotectedMethodException refusal(Protection.On method, String bean, String reason, String remedy) {
        return new UnprotectedMethodException(
                method.label() + " of bean '" + bean + "' is " + method.rule() + ", and " + reason, remedy);
    }

    /** Logs one warning for all methods when the application starts. */
    synchronized void logWarning() {
        told = true;
        if (!running.isEmpty()) {
            LOG.warn(
                    "{}=true: these methods run on every instance and without protection: {}",
                    KEY,
                    String.join(", ", running));
        }
    }
}
