package dev.handover.spring.internal.lifecycle;

import dev.handover.io.internal.ProcessLock;
import dev.handover.replication.HaNode;
import dev.handover.replication.voters.internal.Voters;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import dev.handover.spring.internal.properties.StoreSetting;
import dev.handover.spring.internal.properties.VoterSetting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.util.FileSystemUtils;

/**
 * The directories and ports of an application. They come from its properties, except in a test's context that needs no
 * other process. Spring keeps several such contexts at once, so each one gets free ports and a temporary directory that
 * is deleted with it. Directories and ports that the test itself sets are used as they are; those in the
 * application's configuration files are not.
 *
 * <p>With {@code handover.store=database}, such a context is its own only voter, unless the test sets
 * {@code handover.cluster}. In the database, cached contexts would share state and jobs with each other, and with the
 * instances that run on it.
 */
public final class EmbeddedSettings implements DisposableBean {
    private static final String NODE_DIRECTORY = "handover.data-directory";
    private static final String ZOOKEEPER_DIRECTORY = "handover.zookeeper.data-directory";

    /** Prefix of the names that Spring Boot gives to property sources from configuration files. */
    private static final String CONFIGURATION_FILE = "Config resource";

    private final HandoverProperties properties;
    private final ConfigurableEnvironment environment;
    private final boolean anyTest;
    private final boolean ofTest;
    private final boolean inTemporaryDirectory;
    private @Nullable Path temporary;
    private @Nullable ProcessLock self;

    public EmbeddedSettings(
            HandoverProperties properties, ConfigurableEnvironment environment, ConfigurableListableBeanFactory beans) {
        this.properties = properties;
        this.environment = environment;
        boolean needsNoOther = properties.isAlone() || properties.hasDatabase() && !isSetByTest(StoreSetting.CLUSTER);
        anyTest = beans.containsSingleton(TestContextMark.BEAN);
        ofTest = anyTest && needsNoOther;
        inTemporaryDirectory =
                ofTest && !isSetByTest(NODE_DIRECTORY) && !isSetByTest(ZOOKEEPER_DIRECTORY) && !hasOwnNode(beans);
    }

    /**
     * Returns whether the application defines its own node. The log of such a node is in a directory that the
     * application chose, and the node must find the same ZooKeeper data again.
     */
    private static boolean hasOwnNode(ConfigurableListableBeanFactory beans) {
        return Stream.of(beans.getBeanNamesForType(HaNode.class, true, false))
                .anyMatch(name -> !name.equals("handoverNode"));
    }

    private boolean isSetByTest(String key) {
        ConfigurationPropertyName name = ConfigurationPropertyName.of(key);
        for (ConfigurationPropertySource source : ConfigurationPropertySources.from(environment.getPropertySources())) {
            if (source.getConfigurationProperty(name) != null) {
                return !(source.getUnderlyingSource() instanceof PropertySource<?> file
                        && file.getName().startsWith(CONFIGURATION_FILE));
            }
        }
        return false;
    }

    /** Returns whether this is a test's context that needs no other process. */
    boolean isOfTest() {
        return ofTest;
    }

    /** Returns whether the node keeps the configuration in the application's database. */
    public boolean usesDatabase() {
        return properties.hasDatabase() && !ofTest;
    }

    /** Returns whether the node has a generated id. A test's context that is its own voter has none. */
    public boolean isDisposable() {
        return properties.isDisposable() && voters() == null;
    }

    /** Returns whether this is a test's context whose node has no database, and so no archive there. */
    public boolean isTestWithoutDatabase() {
        return anyTest && !usesDatabase();
    }

    /** Returns the voters that keep the configuration; null if another service does. */
    public @Nullable String voters() {
        VoterSetting voters = properties.voterSetting();
        if (voters != null) {
            return voters.text();
        }
        return properties.hasDatabase() && ofTest ? Voters.SELF : null;
    }

    /** Returns the host on which the transport listens; null for all interfaces. */
    public @Nullable String transportHost() {
        return usesDatabase() || isDisposable()
                ? properties.transport().host()
                : properties.address().host();
    }

    /** Returns the directory of the node's logs. */
    public Path nodeDirectory() {
        VoterSetting voters = properties.voterSetting();
        if (voters != null && voters.isSelf() && properties.dataDirectory() == null && !inTemporaryDirectory) {
            beTheOnlySelf(HandoverProperties.DEVELOPMENT);
        }
        return inTemporaryDirectory
                ? temporary().resolve(properties.requiredNodeId().value())
                : properties.requiredDataDirectory();
    }

    /**
     * Refuses a second instance in the same working directory that is its own only voter. Both would lead, and nothing
     * would report it.
     */
    public synchronized void beTheOnlySelf(Path directory) {
        if (self != null) {
            return;
        }
        try {
            self = ProcessLock.tryAcquire(Files.createDirectories(directory), "self.lock");
        } catch (IOException e) {
            throw new InvalidPropertyException(
                    "handover.data-directory",
                    new UncheckedIOException("no lock in " + directory, e),
                    ManagedLog.OWN_DIRECTORY);
        }
        if (self == null) {
            throw new InvalidPropertyException(
                    VoterSetting.KEY,
                    "is self, and so it is for another instance that runs in this directory: they would not know each"
                            + " other, and both would lead",
                    "End the other one, or start both with one voter: --handover.voters=one=127.0.0.1:7101"
                            + " --handover.node-id=one, and the same with --handover.node-id=two.");
        }
    }

    public Path zooKeeperDirectory() {
        return inTemporaryDirectory
                ? temporary().resolve("zookeeper")
                : properties.zookeeper().directory();
    }

    /** Returns the port of the embedded ZooKeeper; 0 for any free port. */
    public int zooKeeperPort() {
        return isFree("handover.zookeeper.port") ? 0 : properties.zookeeper().embeddedPort();
    }

    /** Returns the port of the transport; 0 for any free port. */
    public int transportPort() {
        return isFree("handover.transport.port") ? 0 : properties.address().port();
    }

    public @Nullable InetSocketAddress fastTakeOverAddress() {
        InetSocketAddress address = properties.election().fastTakeOverAddress();
        return address != null && isFree("handover.election.fast-take-over")
                ? new InetSocketAddress(address.getHostString(), 0)
                : address;
    }

    private boolean isFree(String key) {
        return ofTest && !isSetByTest(key);
    }

    private synchronized Path temporary() {
        if (temporary == null) {
            try {
                temporary = Files.createTempDirectory("handover-test");
            } catch (IOException e) {
                throw new UncheckedIOException("a test's context cannot have a temporary directory for its data", e);
            }
        }
        return temporary;
    }

    @Override
    public synchronized void destroy() throws IOException {
        if (self != null) {
            self.close();
        }
        if (temporary != null) {
            FileSystemUtils.deleteRecursively(temporary);
        }
    }
}
