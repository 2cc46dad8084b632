package dev.handover.spring.internal.properties;

import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.HaNode;
import dev.handover.replication.StateMachine;
import dev.handover.spring.ZooKeeperConnectionDetails;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Bindable.BindRestriction;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.handler.IgnoreTopLevelConverterNotFoundBindHandler;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;
import org.springframework.util.unit.DataSize;

/**
 * Finds all mistakes in the configuration. Binding and the libraries' builders stop at the first mistake, so they are
 * run again without the rejected property until nothing is rejected.
 */
final class ConfigurationValidator {
    private static final String ROOT = "handover";

    /** Largest number of attempts, which bounds the search for any configuration. */
    private static final int MAX = 50;

    private static final Pattern MISSING_BLANK = Pattern.compile("\\s*([A-Za-z0-9.-]+):(\\S.*)", Pattern.DOTALL);

    private final Environment environment;
    private final ConfigurableListableBeanFactory beans;
    private final UnknownProperties unknown;
    private final List<InvalidPropertyException> found = new ArrayList<>();
    private final Set<String> leftOut = new HashSet<>();
    private @Nullable HandoverProperties right;

    ConfigurationValidator(Environment environment, ConfigurableListableBeanFactory beans) {
        this.environment = environment;
        this.beans = beans;
        unknown = new UnknownProperties(environment);
    }

    void add(InvalidPropertyException mistake) {
        if (found.stream().noneMatch(known -> known.toString().equals(mistake.toString()))) {
            found.add(mistake); // a default that depends on a missing property repeats that mistake
        }
        leftOut.add(path(mistake.key()));
    }

    /** Returns all mistakes, including those that were added before. */
    List<InvalidPropertyException> find() {
        HandoverProperties.parents().forEach(this::checkGroup);
        for (int i = 0; i < MAX; i++) {
            try {
                HandoverProperties properties = bind();
                right = properties;
                tryOut(properties);
                break;
            } catch (InvalidPropertyException e) {
                if (!leaveOut(e)) {
                    break;
                }
            }
        }
        if (right != null) {
            checkMissing(right);
        }
        try {
            PaddedValues.refuse(environment);
        } catch (InvalidPropertyException e) {
            add(e);
        }
        unknown.variables().forEach(this::add);
        return List.copyOf(found);
    }

    /** Logs values that are allowed but probably not intended. */
    void warn() {
        if (right != null) {
            UnusualValues.warn(right);
            PaddedValues.warn(environment);
        }
    }

    /** Finds a text where a group of settings belongs. In YAML, the cause is a missing blank after a colon. */
    private void checkGroup(String group) {
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            ConfigurationProperty property =
                    isOfProcess(source) ? null : source.getConfigurationProperty(ConfigurationPropertyName.of(group));
            if (property != null && !property.getValue().toString().isBlank()) {
                found.add(inPlaceOfSettings(group, property.getValue().toString()));
                return;
            }
        }
    }

    /**
     * Returns whether the source holds environment variables or system properties. A variable {@code HANDOVER} there
     * may belong to another program.
     */
    private static boolean isOfProcess(ConfigurationPropertySource source) {
        return !new UnboundElementsSourceFilter().apply(source);
    }

    private static InvalidPropertyException inPlaceOfSettings(String key, String text) {
        Matcher blank = MISSING_BLANK.matcher(text);
        return new InvalidPropertyException(
                key,
                "'" + text + "' stands in place of its settings",
                blank.matches()
                        ? "In YAML, a blank must follow the colon: '" + blank.group(1) + ": " + blank.group(2) + "'."
                        : "Name one of them, as " + UnknownProperties.examples(key) + ".");
    }

    /** Leaves the property out of the next attempt. Returns whether the search can go on. */
    private boolean leaveOut(InvalidPropertyException mistake) {
        String path = path(mistake.key());
        if (leftOut.add(path)) {
            found.add(mistake);
            return true;
        }
        int end = path.lastIndexOf('.'); // another property beside it caused this again
        return end > ROOT.length() && leftOut.add(path.substring(0, end));
    }

    private HandoverProperties bind() {
        List<ConfigurationPropertySource> sources = new ArrayList<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            sources.add(source.filter(name -> !isLeftOut(name)));
        }
        Binder binder = new Binder(sources, new PropertySourcesPlaceholdersResolver(environment));
        try {
            return binder.bindOrCreate(
                    ROOT,
                    Bindable.of(HandoverProperties.class).withBindRestrictions(BindRestriction.NO_DIRECT_PROPERTY),
                    new LenientBindHandler(
                            new NoUnboundElementsBindHandler(
                                    new IgnoreTopLevelConverterNotFoundBindHandler(),
                                    new UnboundElementsSourceFilter()),
                            environment));
        } catch (BindException e) {
            throw explained(e);
        }
    }

    private boolean isLeftOut(ConfigurationPropertyName name) {
        String path = path(name.toString());
        return leftOut.stream().anyMatch(key -> path.equals(key) || path.startsWith(key + "."));
    }

    /** Returns one canonical text for all spellings of a property's name. */
    private static String path(String name) {
        return name.replaceAll("[^A-Za-z0-9.\\[]", "").replace("[", ".").toLowerCase(Locale.ROOT);
    }

    private InvalidPropertyException explained(BindException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof InvalidPropertyException known) {
                return known;
            }
            if (cause instanceof UnboundConfigurationPropertiesException unbound) {
                List<InvalidPropertyException> all = unbound.getUnboundProperties().stream()
                        .map(unknown::explain)
                        .toList();
                all.subList(1, all.size()).forEach(this::add);
                return all.get(0);
            }
        }
        ConfigurationProperty property = property(failure.getName());
        String key = failure.getName().toString();
        Class<?> type = failure.getTarget().getType().resolve(Object.class);
        String text = property == null ? "" : property.getValue().toString();
        if (type.isRecord() && type != GuardProperties.class) {
            return inPlaceOfSettings(key, text);
        }
        String value = property == null ? "its value" : "'" + text + "'";
        String wanted = type == GuardProperties.class
                ? "group of settings"
                : type.getSimpleName().toLowerCase(Locale.ROOT);
        return new InvalidPropertyException(key, value + " is no " + wanted, remedy(key, type));
    }

    private @Nullable ConfigurationProperty property(ConfigurationPropertyName name) {
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            ConfigurationProperty property = source.getConfigurationProperty(name);
            if (property != null) {
                return property;
            }
        }
        return null;
    }

    private static String remedy(String key, Class<?> type) {
        if (type == java.time.Duration.class) {
            return "Write a number and its unit, for example 500ms, 5s or 10m.";
        }
        if (type == DataSize.class) {
            return "Write a number and its unit, for example 512KB, 1MB or 2GB.";
        }
        if (type == Boolean.class || type == boolean.class) {
            return "Write true or false.";
        }
        if (type.isEnum()) {
            return "Use one of " + Arrays.toString(type.getEnumConstants()).toLowerCase(Locale.ROOT) + ".";
        }
        if (type == GuardProperties.class) {
            return "Settings of a guard are below its name, such as handover.guards.inventory.time-limit=1s. A name with other characters than letters, digits and '-' stands in brackets; in a .properties file a blank in it is written '\\ '.";
        }
        if (type == Float.class || type == Double.class) {
            return "Write a number such as 40, without a unit.";
        }
        return Number.class.isAssignableFrom(type) || type == int.class
                ? "Write a whole number."
                : "Correct " + key + ", or leave it out.";
    }

    /** Has the libraries check their own settings, without starting anything. */
    private void tryOut(HandoverProperties properties) {
        UnusualValues.refuse(properties, environment);
        properties.guards().forEach((name, guard) -> guard.check(name));
        if (isOurs("handoverNode")) {
            HaNode.Builder node = properties.isDisposable()
                    ? NodePropertyMapper.disposable(properties)
                    : HaNode.builder(NodeId.of("unnamed"));
            NodePropertyMapper.apply(properties, node);
            PropertyNames.checked(ROOT, PropertyNames.NODE, node::validate);
        }
        if (isOurs("handoverTransport")) {
            HandoverProperties.Transport transport = properties.transport();
            String host = Objects.requireNonNullElse(transport.host(), "");
            PropertyNames.checked(
                    "handover.transport.host",
                    PropertyNames.NODE,
                    () -> host.isEmpty()
                            ? host
                            : NodePropertyMapper.transport(transport, host, 0).build());
        }
        if (isOurs("handoverElection") && ZooKeeperSupport.FOUND != null) {
            HandoverProperties.Election election = properties.election();
            ZooKeeperSupport.FOUND.checkElection(
                    String.valueOf(election.path()),
                    PropertyNames.checked(
                            "handover.election.fast-take-over", PropertyNames.NODE, election::fastTakeOverAddress));
        }
    }

    private boolean isOurs(String bean) {
        return beans.containsBeanDefinition(bean);
    }

    private void checkMissing(HandoverProperties properties) {
        if (leftOut.contains(path(StoreSetting.KEY))) {
            return; // what is required depends on the store
        }
        if (properties.hasDatabase()) {
            checkDatabase(properties);
            return;
        }
        if (properties.voters() == null && lacksZooKeeper(properties)) {
            return;
        }
        boolean votersRefused = leftOut.contains(path(VoterSetting.KEY));
        if (!votersRefused) {
            checkPlace(properties);
        }
        String voters = Settings.text(environment, VoterSetting.KEY);
        boolean mayMeanSelf = votersRefused && voters != null && !voters.contains("="); // then nothing else is required
        if (isOurs("handoverNode") && !mayMeanSelf && (votersRefused || !properties.isDisposable())) {
            require("handover.node-id", properties::requiredNodeId);
            if (!properties.archive().rehearse()) {
                require("handover.data-directory", properties::requiredDataDirectory);
            }
            if (isOurs("handoverTransport") && !votersRefused) {
                require("handover.transport.host", properties.address()::host);
                require("handover.transport.port", properties.address()::port);
                require("handover.transport.port", properties.address()::check);
            }
        } else if (isOurs("handoverNode") && !votersRefused) {
            checkNoState();
        }
    }

    /** Refuses replicated data on disposable instances with ZooKeeper, which would otherwise fail after the start. */
    private void checkNoState() {
        for (String bean : beans.getBeanNamesForType(StateMachine.class, true, false)) {
            add(StoreSetting.needsDisks("the state machine '" + bean + "'"));
        }
    }

    /** Reports an application that asks for a ZooKeeper without its libraries, and returns whether this is one. */
    private boolean lacksZooKeeper(HandoverProperties properties) {
        if (ZooKeeperSupport.FOUND != null) {
            return false;
        }
        try {
            ZooKeeperSupport.requireFor(environment);
        } catch (InvalidPropertyException e) {
            add(e);
            return true;
        }
        String[] details = beans.getBeanNamesForType(ZooKeeperConnectionDetails.class, true, false);
        boolean lacks = isOurs("handoverConfigurationStore")
                && (properties.store() == HandoverProperties.Store.ZOOKEEPER || details.length > 0);
        if (lacks) {
            String by = details.length > 0 ? " because of the bean '" + details[0] + "'" : "";
            add(ZooKeeperSupport.missing(StoreSetting.KEY, "is zookeeper" + by));
        }
        return lacks;
    }

    private void checkDatabase(HandoverProperties properties) {
        checkPlace(properties);
        if (isOurs("handoverNode")) {
            require(StoreSetting.CLUSTER, () -> StoreSetting.cluster(properties, environment));
            require("handover.node-id", properties::requiredNodeId);
        }
    }

    /** Checks that the configuration of the groups has exactly one place. */
    private void checkPlace(HandoverProperties properties) {
        List<String> others = new ArrayList<>();
        for (Class<?> type : List.of(ConfigurationStore.class, ZooKeeperConnectionDetails.class)) {
            for (String bean : beans.getBeanNamesForType(type, true, false)) {
                if (!bean.equals("handoverConfigurationStore")) {
                    others.add("the bean '" + bean + "' of type " + type.getSimpleName());
                }
            }
        }
        boolean elsewhere = properties.voters() != null || properties.hasDatabase();
        if (elsewhere && !others.isEmpty()) {
            add(new InvalidPropertyException(
                    properties.hasDatabase() ? StoreSetting.KEY : VoterSetting.KEY,
                    "is set beside " + String.join(" and ", others)
                            + ", and the configuration of the groups can be in one place only",
                    "Remove one of the two, on all instances the same."));
        }
        boolean usesClient = properties.zookeeper().connectString() == null
                && beans.getBeanNamesForType(ZooKeeperTypes.CLIENT, true, false).length > 0;
        boolean embedded = beans.getBeanNamesForType(ZooKeeperTypes.EMBEDDED, true, false).length > 0;
        if (!isOurs("handoverNode") || elsewhere || !others.isEmpty() || embedded || usesClient) {
            return;
        }
        if (properties.store() != null && properties.zookeeper().connectString() == null) {
            add(new InvalidPropertyException(
                    "handover.zookeeper.connect-string",
                    "is not set, and handover.store is zookeeper",
                    "Name the servers, such as zk1:2181,zk2:2181,zk3:2181. Or define a CuratorFramework bean."));
        } else {
            require("handover.zookeeper.connect-string", properties.zookeeper()::requiredConnectString);
        }
    }

    /** Reports a missing property, unless a mistake in it has been reported already. */
    private void require(String key, Runnable required) {
        String path = path(key);
        if (leftOut.stream().noneMatch(known -> path.equals(known) || path.startsWith(known + "."))) {
            try {
                required.run();
            } catch (InvalidPropertyException e) {
                add(e);
            }
        }
    }
}
