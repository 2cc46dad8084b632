package dev.handover.testkit.internal.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;

/** An environment with only what storage needs. No time passes, and a thread runs to its end when it is started. */
final class InlineEnvironment {
    private InlineEnvironment() {}

    static Environment create(Random random) {
        Map<Object, Object> shared = new HashMap<>();
        return proxy(Environment.class, (self, method, arguments) -> switch (method.getName()) {
            case "nanoTime", "currentTimeMillis" -> 0L;
            case "randomUuid" -> new UUID(random.nextLong(), random.nextLong());
            case "park" -> null;
            case "shared" -> shared.computeIfAbsent(arguments[0], type -> create(arguments[1], (Environment) self));
            case "newLoop" -> thread((ManagedThread.Turn) arguments[1]);
            default -> throw new UnsupportedOperationException(method.toString());
        });
    }

    @SuppressWarnings("unchecked") // the parameter of Environment.shared
    private static Object create(Object factory, Environment environment) {
        return ((Function<Environment, ?>) factory).apply(environment);
    }

    private static ManagedThread thread(ManagedThread.Turn turn) {
        return proxy(ManagedThread.class, (self, method, arguments) -> switch (method.getName()) {
            case "start" -> assertThat(turn.run()).isEqualTo(ManagedThread.END);
            case "wake" -> null;
            case "join" -> true;
            case "isAlive" -> false;
            default -> throw new UnsupportedOperationException(method.toString());
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
