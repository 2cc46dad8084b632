package dev.handover.continuity.internal.profile;

import dev.handover.Expiring;
import dev.handover.Expiring.Expiry;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.continuity.Risk;
import dev.handover.logging.internal.Loggers;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/** The suppliers that other code has added to a node's profile. Any thread may add; one at a time collects. */
public final class Contributions {
    private static final Logger LOG = Loggers.of(Contributions.class);
    private static final Pattern NAME = Pattern.compile("[a-z0-9.-]{1,64}");

    private final NodeId self;
    private final Map<String, Guarded<String>> parts = new ConcurrentHashMap<>();
    private final List<Guarded<List<Risk>>> risks = new CopyOnWriteArrayList<>();
    private final List<Guarded<List<Expiry>>> expiries = new CopyOnWriteArrayList<>();

    /** A supplier that cannot fail: its last result stays in use. */
    private final class Guarded<T> {
        private final String name;
        private final Supplier<T> supplier;
        private T last;
        private boolean failing;

        Guarded(String name, Supplier<T> supplier, T first) {
            this.name = name;
            this.supplier = supplier;
            last = first;
        }

        synchronized T get() {
            try {
                last = Objects.requireNonNull(supplier.get(), "the supplier has returned null");
                failing = false;
            } catch (RuntimeException | LinkageError | AssertionError e) {
                if (!failing) {
                    LOG.warn("[{}] cannot update {} in its profile, and keeps the last result", self, name, e);
                }
                failing = true;
            }
            return last;
        }
    }

    Contributions(NodeId self) {
        this.self = self;
    }

    public Registration part(String name, Supplier<String> text) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "name '" + name + "' of a part is not 1 to 64 small letters, digits, '-' and '.'");
        }
        Guarded<String> added = new Guarded<>("the part " + name, Objects.requireNonNull(text, "text"), "");
        parts.put(name, added);
        return () -> parts.remove(name, added);
    }

    public Registration risks(Supplier<List<Risk>> supplier) {
        Objects.requireNonNull(supplier, "risks");
        Guarded<List<Risk>> added = new Guarded<>("risks", () -> List.copyOf(supplier.get()), List.of());
        risks.add(added);
        return () -> risks.remove(added);
    }

    public Registration expiring(Expiring source) {
        Objects.requireNonNull(source, "credentials");
        Guarded<List<Expiry>> added =
                new Guarded<>("certificates and credentials", () -> List.copyOf(source.expiries()), List.of());
        expiries.add(added);
        return () -> expiries.remove(added);
    }

    SortedMap<String, String> presentParts() {
        SortedMap<String, String> texts = new TreeMap<>();
        parts.forEach((name, part) -> texts.put(name, part.get()));
        return texts;
    }

    List<Risk> presentRisks() {
        return risks.stream().flatMap(some -> some.get().stream()).toList();
    }

    List<Expiry> presentExpiries() {
        return expiries.stream().flatMap(some -> some.get().stream()).toList();
    }
}
