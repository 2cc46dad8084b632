package dev.handover.spring.internal.properties;

import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Makes the binding of Handover's properties more tolerant. An empty default ({@code ${ZONE:}}) and {@code off} or
 * {@code none} count as not set, and white space around a value is ignored. All other properties are bound as usual.
 */
public final class LenientBindHandler extends AbstractBindHandler {
    private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("handover");
    private static final ConfigurationPropertyName GUARDS = ROOT.append("guards");
    private static final ConfigurationPropertyName CACHE = ROOT.append("cache");
    private static final ConfigurationPropertyName TARGETS = ConfigurationPropertyName.of("handover.continuity.target");

    /** The only text that is not stripped, because it may contain any character. */
    private static final ConfigurationPropertyName PASSWORD =
            ConfigurationPropertyName.of("handover.zookeeper.password");

    /** Settings that have no value by default, so that "none" can only mean "not set". */
    private static final Set<ConfigurationPropertyName> OPTIONAL = Stream.of(
                    "archive.keys",
                    "archive.store",
                    "continuity.signing-key",
                    "drills.window",
                    "election.fast-take-over",
                    "election.path",
                    "election.record-directory",
                    "election.zone",
                    "preferred-zone",
                    "read-leases",
                    "ssl.bundle",
                    "stop-delay",
                    "transport.advertised-host",
                    "voters",
                    "zookeeper.acl",
                    "zookeeper.ssl.bundle")
            .map(ROOT::append)
            .collect(Collectors.toUnmodifiableSet());

    private final Environment environment;

    public LenientBindHandler(BindHandler parent, Environment environment) {
        super(parent);
        this.environment = environment;
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        ConfigurationProperty property = ROOT.isAncestorOf(name) ? find(name, context) : null;
        if (property != null && isNotSet(name, property)) {
            super.onSuccess(name, target, context, ""); // otherwise it would be reported as unknown
            return null;
        }
        return super.onStart(name, target, context);
    }

    private boolean isNotSet(ConfigurationPropertyName name, ConfigurationProperty property) {
        String text = text(property);
        if (text == null) {
            return false;
        }
        String value = environment.resolvePlaceholders(text);
        return value.isBlank()
                ? Settings.isUnresolved(text) || isVariable(property) // an empty line in a file is a mistake
                : Settings.isOff(value)
                        && (OPTIONAL.contains(name) || TARGETS.isParentOf(name) || isOfGuard(name, "maxattempts"));
    }

    private static boolean isOfGuard(ConfigurationPropertyName name, String setting) {
        return GUARDS.isAncestorOf(name)
                && name.getElement(name.getNumberOfElements() - 1, Form.UNIFORM).equals(setting);
    }

    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        boolean padded = result instanceof String && ROOT.isAncestorOf(name) && !name.equals(PASSWORD);
        return super.onSuccess(name, target, context, padded ? ((String) result).strip() : result);
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        ConfigurationProperty property = ROOT.isAncestorOf(name) ? find(name, context) : null;
        String text = property == null ? null : text(property);
        Object meant = text == null ? null : meant(name, target, environment.resolvePlaceholders(text));
        return meant == null
                ? super.onFailure(name, target, context, error)
                : super.onSuccess(name, target, context, meant);
    }

    /**
     * Returns the value of a text that Spring cannot convert but that has only one sensible meaning; null if there is
     * none.
     */
    private static @Nullable Object meant(ConfigurationPropertyName name, Bindable<?> target, String text) {
        Class<?> type = target.getType().resolve(Object.class);
        if (type == Duration.class && isOfGuard(name, "timelimit") && Settings.isOff(text)) {
            return Duration.ZERO;
        }
        if (type == Duration.class && CACHE.isAncestorOf(name) && text.strip().equalsIgnoreCase("never")) {
            return Duration.ZERO;
        }
        if (text.equals(text.strip()) || type.isRecord()) {
            return null;
        }
        try {
            return ApplicationConversionService.getSharedInstance().convert(text.strip(), type);
        } catch (ConversionException e) {
            return null; // the original failure is reported
        }
    }

    private static @Nullable ConfigurationProperty find(ConfigurationPropertyName name, BindContext context) {
        for (ConfigurationPropertySource source : context.getSources()) {
            ConfigurationProperty property = source.getConfigurationProperty(name);
            if (property != null) {
                return property;
            }
        }
        return null;
    }

    private static @Nullable String text(ConfigurationProperty property) {
        Object value = property.getValue();
        return value instanceof CharSequence || value instanceof Boolean ? value.toString() : null;
    }

    private static boolean isVariable(ConfigurationProperty property) {
        ConfigurationPropertySource source = property.getSource();
        return source != null && source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
    }
}
