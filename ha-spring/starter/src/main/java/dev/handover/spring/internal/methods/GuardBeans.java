package dev.handover.spring.internal.methods;

import dev.handover.guard.EndpointGroup;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardRegistry;
import dev.handover.logging.internal.Loggers;
import dev.handover.spring.Guarded;
import dev.handover.spring.internal.properties.GuardProperties;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import dev.handover.spring.internal.properties.UnknownProperties;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;

/**
 * Finds the guard that an annotation names: a bean of the application, a guard from the properties, or a new one with
 * the defaults.
 */
public final class GuardBeans implements SmartInitializingSingleton {
    private static final Logger LOG = Loggers.of(GuardBeans.class);

    private final ListableBeanFactory beans;
    private final GuardRegistry registry;
    private final Map<String, GuardProperties> configured;
    private final Map<String, Guard> found = new ConcurrentHashMap<>();

    /**
     * Creates the lookup and checks the configured guards.
     *
     * @throws InvalidPropertyException names the key, the value and a remedy
     */
    public GuardBeans(ListableBeanFactory beans, GuardRegistry registry, Map<String, GuardProperties> configured) {
        this.beans = beans;
        this.registry = registry;
        this.configured = new TreeMap<>(configured);
        this.configured.forEach((name, guard) -> guard.check(name));
    }

    /**
     * Creates all configured guards that the application does not define as beans, so that they are shown and measured
     * before their first call. Runs when the application's own guards exist.
     */
    @Override
    public void afterSingletonsInstantiated() {
        Map<String, Guard> own = new TreeMap<>(beans.getBeansOfType(Guard.class));
        for (String name : configured.keySet()) {
            Guard bean = own(name, own).orElse(null);
            if (bean != null
                    && !bean.isCritical()
                    && Objects.requireNonNull(configured.get(name)).critical()) {
                throw new InvalidPropertyException(
                        GuardProperties.PREFIX + "." + name + ".critical",
                        "has no effect, because the application has a bean for this guard",
                        "Call critical() on the builder of that bean, and leave the property out.");
            } else if (bean != null) {
                LOG.warn("{}.{} is not used: the application has a bean for this guard", GuardProperties.PREFIX, name);
            } else if (!hasEndpoints(name)) {
                get(name);
            }
        }
    }

    private boolean hasEndpoints(String name) {
        return !Objects.requireNonNull(configured.get(name)).endpoints().isEmpty();
    }

    /** Builds the group of a guard whose properties list endpoints. */
    public EndpointGroup<String> endpoints(String name) {
        return Objects.requireNonNull(configured.get(name), name).buildGroup(name, registry);
    }

    /**
     * Warns of settings that no annotated method uses. The application still starts, because a bean with access to the
     * registry may look a guard up by its name.
     *
     * @param named the names in {@link Guarded}
     */
    void warnOfUnused(Set<String> named) {
        Map<String, Guard> own = new TreeMap<>(beans.getBeansOfType(Guard.class));
        for (String name : configured.keySet()) {
            boolean isUsed = hasEndpoints(name)
                    || own(name, own).isPresent()
                    || named.stream().anyMatch(method -> uniform(method).equals(uniform(name)));
            if (!isUsed && !isRegistryInjected()) {
                LOG.warn(
                        "{}.{} has no effect: no method has @Guarded(\"{}\"), only {}; correct the name, or leave it out",
                        GuardProperties.PREFIX,
                        name,
                        name,
                        new TreeSet<>(named));
            }
        }
    }

    /**
     * Reports the names in {@link Guarded} that nothing declares. Such a guard has the defaults, which may be intended,
     * so only a name that resembles another one is a warning.
     */
    void reportUndeclared(Set<String> named) {
        Map<String, Guard> own = new TreeMap<>(beans.getBeansOfType(Guard.class));
        Set<String> declared = new TreeSet<>(configured.keySet());
        declared.addAll(own.keySet());
        own.values().stream().map(Guard::name).filter(Objects::nonNull).forEach(declared::add); // null from a mock
        registry.guards().stream()
                .map(Guard::name)
                .filter(name -> !found.containsKey(name))
                .forEach(declared::add);
        Set<String> others = new LinkedHashSet<>(declared);
        for (String name : new TreeSet<>(named)) {
            if (name.isEmpty() || declared.contains(configuredName(name))) {
                continue;
            }
            String meant = UnknownProperties.similar(name, others);
            if (meant != null) {
                LOG.warn(
                        "@Guarded(\"{}\") matches no bean and no settings, so it gets a guard of its own with the"
                                + " defaults. If '{}' is meant, correct the name; otherwise declare {}.{}",
                        name,
                        meant,
                        GuardProperties.PREFIX,
                        name);
            } else {
                LOG.info(
                        "@Guarded(\"{}\") has the defaults, except for your Resilience4j settings. Guards with a"
                                + " bean or settings of their own: {}",
                        name,
                        declared);
            }
            others.add(name);
        }
    }

    /** Returns whether the guard of this name has a retry that applies only to idempotent calls. */
    boolean retriesOnlyIdempotent(String name) {
        Optional<Guard> bean = name.isEmpty() ? Optional.of(get(name)) : own(name, beans.getBeansOfType(Guard.class));
        if (bean.isPresent()) {
            return bean.get().internals().retriesOnlyIdempotent();
        }
        String key = configuredName(name);
        boolean isBuiltAtStart = configured.containsKey(key) && !hasEndpoints(key);
        return isBuiltAtStart
                ? get(key).internals().retriesOnlyIdempotent()
                : registry.find(key)
                        .map(guard -> guard.internals().retriesOnlyIdempotent())
                        .orElseGet(() -> registry.internals().hasRetry(key));
    }

    /** Returns whether a bean of the application can build or find guards in the registry. */
    public boolean isRegistryInjected() {
        if (beans instanceof ConfigurableBeanFactory factory) {
            for (String bean : beans.getBeanNamesForType(GuardRegistry.class, true, false)) {
                for (String dependent : factory.getDependentBeans(bean)) {
                    if (!dependent.startsWith("handover")) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /** Returns the name of the guard that an annotation means, without creating it; empty if there is none. */
    public String nameOf(String written) {
        String annotated = resolve(written);
        Map<String, Guard> own = new TreeMap<>(beans.getBeansOfType(Guard.class));
        if (annotated.isEmpty()) {
            return own.size() == 1 ? Objects.requireNonNullElse(get("").name(), "") : ""; // null from a mock
        }
        return own(annotated, own).map(Guard::name).orElseGet(() -> configuredName(annotated));
    }

    /** Returns what the properties say stops without each guard, by the name of the guard. */
    public Map<String, List<String>> neededFor() {
        Map<String, List<String>> all = new TreeMap<>();
        configured.forEach((name, settings) -> all.put(
                nameOf(name),
                settings.neededFor().stream().filter(text -> !text.isBlank()).toList()));
        return all;
    }

    Guard get(String name) {
        return found.computeIfAbsent(name, written -> find(resolve(written)));
    }

    String resolve(String written) {
        return resolve(beans, written);
    }

    /** Replaces the placeholders in an attribute of {@link Guarded}. */
    static String resolve(BeanFactory beans, String written) {
        if (!written.contains("${") || !(beans instanceof ConfigurableBeanFactory factory)) {
            return written;
        }
        String name = factory.resolveEmbeddedValue(written);
        if (name == null || name.isBlank() || name.contains("${")) {
            throw new IllegalArgumentException("'" + written
                    + "' in @Guarded has no value; set that property, or give a default as in ${key:name}");
        }
        return name;
    }

    private Guard find(String name) {
        Map<String, Guard> own = new TreeMap<>(beans.getBeansOfType(Guard.class));
        if (name.isEmpty()) {
            if (own.size() != 1) {
                throw new IllegalStateException(
                        "@Guarded without a name needs exactly one bean of type Guard, and there are " + own.size()
                                + " " + own.keySet() + "; name the guard in the annotation");
            }
            return own.values().iterator().next();
        }
        String key = configuredName(name);
        Guard bean = own(name, own).orElse(null);
        if (bean != null) {
            return bean;
        }
        synchronized (registry) { // two spellings of one name may be called at the same time
            return registry.find(key).orElseGet(() -> made(key));
        }
    }

    private static Optional<Guard> own(String name, Map<String, Guard> own) {
        Guard bean = own.get(name);
        return bean != null
                ? Optional.of(bean)
                : own.values().stream()
                        .filter(guard -> name.equals(guard.name()))
                        .findFirst();
    }

    private Guard made(String name) {
        GuardProperties settings = configured.get(name);
        return settings == null ? Guard.named(name).in(registry).build() : settings.build(name, registry);
    }

    /**
     * Returns the name under which the guard is configured. Property keys lose special characters, and environment
     * variables lose capitals, so 'Stock_Service' may be configured as 'stockservice'.
     */
    private String configuredName(String name) {
        return configured.containsKey(name) || registry.find(name).isPresent()
                ? name
                : configured.keySet().stream()
                        .filter(key -> uniform(key).equals(uniform(name)))
                        .findFirst()
                        .orElse(name);
    }

    private static String uniform(String name) {
        return name.replaceAll("[^\\p{L}\\p{N}]", "").toLowerCase(Locale.ROOT);
    }
}
