package dev.handover.spring.internal.connection;

import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.SqlErrors;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import dev.handover.spring.internal.properties.StoreSetting;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.aop.framework.Advised;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.util.ClassUtils;

/**
 * The database of {@code handover.store=database}. It is no {@code DataSource} bean, because that would make the
 * application's own ambiguous.
 */
public final class NodeDatabase implements DisposableBean {
    public static final String BEAN = "handoverDatabase";

    /** One for the configuration store, and one for the archive. */
    private static final int KEPT_CONNECTIONS = 2;

    /** A leader under load keeps one more, unless the pool is small. */
    static final int MOST_CONNECTIONS = 3;

    private static final Logger LOG = Loggers.of(NodeDatabase.class);

    /** The properties for the maximum size in the pools of Tomcat, Commons DBCP, and Oracle or c3p0. */
    private static final List<String> POOL_SIZES = List.of("maxActive", "maxTotal", "maxPoolSize");

    /** The bean of Spring Boot's DevTools that shuts down a database in memory when it is destroyed. */
    private static final String DEV_TOOLS_SHUTDOWN = "inMemoryDatabaseShutdownExecutor";

    private final DataSource dataSource;
    private final @Nullable OwnPool own;
    private @Nullable DatabaseArchiveStore archive;
    private @Nullable ConfigurationStore live;
    private volatile CompletableFuture<?> unused = CompletableFuture.completedFuture(null);

    /**
     * Chooses the data source. It opens no connection.
     *
     * @param marked the beans with {@code @HandoverDataSource}, which take precedence
     * @throws InvalidPropertyException if there is none, or not exactly one that could be meant
     */
    public NodeDatabase(
            ObjectProvider<DataSource> marked,
            ObjectProvider<DataSource> usual,
            ConfigurableListableBeanFactory beans) {
        DataSource chosen = (marked.stream().findAny().isPresent() ? marked : usual).getIfUnique();
        if (chosen == null) {
            throw noneChosen(List.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, DataSource.class)));
        }
        if (isPresent("org.springframework.jdbc.core.JdbcOperations")) {
            Routing.refuse(chosen);
        }
        boolean hikari = isPresent("com.zaxxer.hikari.HikariDataSource");
        own = hikari ? OwnPool.beside(chosen) : null;
        DataSource withRoom = own != null ? own.dataSource() : hikari ? HiddenPool.behind(chosen) : null;
        if (withRoom == null) {
            reportKeptConnections(chosen);
        }
        dataSource = withRoom == null ? chosen : withRoom;
        for (String name : beans.getBeanNamesForType(DataSource.class, false, false)) {
            if (beans.containsSingleton(name)) { // the chosen one may hide any of them
                beans.registerDependentBean(name, BEAN);
            }
        }
        beans.registerDependentBean(DEV_TOOLS_SHUTDOWN, BEAN);
    }

    /** Returns what a data source is or wraps; null if it has nothing of this type, or cannot be unwrapped. */
    static <T> @Nullable T unwrap(DataSource source, Class<T> type) {
        try {
            Object found = source.isWrapperFor(type) ? source.unwrap(type) : null;
            if (found instanceof Advised proxy) { // Spring returns the proxy wherever its target returns itself
                return proxy.getTargetSource().getTarget() instanceof DataSource target ? unwrap(target, type) : null;
            }
            return type.cast(found);
        } catch (Exception e) {
            LOG.debug("cannot unwrap {}: {}", source.getClass().getName(), SqlErrors.text(e));
            return null;
        }
    }

    /** Logs what the node takes from a pool that it cannot enlarge, as a warning if that leaves nothing. */
    private static void reportKeptConnections(DataSource source) {
        for (String property : POOL_SIZES) {
            if (property(source, property) instanceof Integer size && size > 0 && size <= KEPT_CONNECTIONS) {
                LOG.warn(
                        "The node keeps up to {} connections, and the pool's {} is {}. Raise it by {}, unless the"
                                + " pool is only for Handover; otherwise, the application gets no connection",
                        KEPT_CONNECTIONS,
                        property,
                        size,
                        KEPT_CONNECTIONS);
                return;
            }
        }
        if (property(source, "targetDataSource") instanceof DataSource target && target != source) {
            reportKeptConnections(target);
        } else {
            LOG.info(
                    "The node keeps up to {} connections of {}. A pool must be larger by that number",
                    MOST_CONNECTIONS,
                    source.getClass().getName());
        }
    }

    private static @Nullable Object property(DataSource source, String name) {
        try {
            return new BeanWrapperImpl(source).getPropertyValue(name);
        } catch (BeansException e) {
            LOG.trace(
                    "cannot read the property {} of {}", name, source.getClass().getName(), e);
            return null;
        }
    }

    private static InvalidPropertyException noneChosen(List<String> names) {
        return names.isEmpty()
                ? new InvalidPropertyException(
                        StoreSetting.KEY,
                        "is database, and the application has no DataSource bean",
                        "Add spring-boot-starter-jdbc and the driver of PostgreSQL, MySQL, MariaDB or H2, and set"
                                + " spring.datasource.url.")
                : new InvalidPropertyException(
                        StoreSetting.KEY,
                        "is database, and it is not clear which of the DataSource beans " + names + " is meant",
                        "Mark exactly one with @HandoverDataSource or @Primary.");
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, NodeDatabase.class.getClassLoader());
    }

    /** Returns the source of the node's connections. They are borrowed on its threads, which have no transactions. */
    public DataSource dataSource() {
        return dataSource;
    }

    /** Returns the store of the archive in the database. It is closed with this bean, unless the node has closed it. */
    public synchronized ArchiveStore archive(String cluster) {
        if (archive == null) {
            archive = new DatabaseArchiveStore(dataSource, cluster);
        }
        return archive;
    }

    /**
     * Returns the store of the live cluster, for a rehearsal, which runs no node of it. It is closed with this bean.
     */
    public synchronized ConfigurationStore liveStore(String cluster) {
        if (live == null) {
            live = new DatabaseStore(dataSource, cluster);
        }
        return live;
    }

    /** Delays the closing of the node's own pool, which it needs while a job outlasts the context. */
    public void keepUntil(CompletableFuture<?> nodeEnded) {
        unused = nodeEnded;
    }

    @Override
    public void destroy() {
        if (unused.isDone()) {
            close();
        } else {
            unused.thenRun(this::close);
        }
    }

    private synchronized void close() {
        if (archive != null) {
            archive.close();
        }
        if (live != null) {
            live.close();
        }
        if (own != null) {
            own.close();
        }
    }

    /** Loaded only with spring-jdbc. */
    private static final class Routing {
        static void refuse(DataSource source) {
            if (unwrap(source, AbstractRoutingDataSource.class) != null) {
                throw new InvalidPropertyException(
                        StoreSetting.KEY,
                        "is database, and the DataSource routes to several. Instances that reach different ones would"
                                + " each have a leader",
                        "Declare the one for Handover as a bean with @HandoverDataSource.");
            }
        }
    }
}
