package dev.handover.jmh.process;

import dev.handover.replication.HaNode;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Applies settings from the command line to a node, so that they can be compared without another build. */
public final class BuilderSettings {
    private static final Map<Class<?>, Function<String, Object>> PARSERS = Map.of(
            int.class, Integer::valueOf,
            long.class, Long::valueOf,
            double.class, Double::valueOf,
            boolean.class, BuilderSettings::bool,
            Duration.class, Duration::parse,
            String.class, text -> text);

    private BuilderSettings() {}

    /** Calls the builder's method {@code name} for each {@code name=value}. */
    public static void apply(List<String> settings, HaNode.Builder builder) {
        for (String setting : settings) {
            int equals = setting.indexOf('=');
            apply(setting.substring(0, equals), setting.substring(equals + 1), builder);
        }
    }

    private static void apply(String name, String value, HaNode.Builder builder) {
        for (Method method : HaNode.Builder.class.getMethods()) {
            Class<?> type = method.getParameterCount() == 1 ? method.getParameterTypes()[0] : void.class;
            Function<String, Object> parser = PARSERS.get(type);
            if (method.getName().equals(name) && method.getReturnType() == HaNode.Builder.class && parser != null) {
                try {
                    method.invoke(builder, parser.apply(value));
                    return;
                } catch (IllegalArgumentException | DateTimeParseException | ReflectiveOperationException e) {
                    throw new IllegalArgumentException(
                            "--setting " + name + "=" + value + " is not valid: "
                                    + (e instanceof InvocationTargetException
                                            ? e.getCause()
                                            : "write a value of type " + type.getSimpleName() + "; see --help"),
                            e);
                }
            }
        }
        throw new IllegalArgumentException("--setting " + name
                + " is unknown; name a method of HaNode.Builder that takes one number, boolean, duration or text");
    }

    private static Boolean bool(String text) {
        if (!text.equals("true") && !text.equals("false")) {
            throw new IllegalArgumentException(text + " is neither true nor false");
        }
        return Boolean.valueOf(text);
    }
}
