package dev.handover.spring.internal.lifecycle;

import dev.handover.fencing.JdbcFence;
import dev.handover.internal.TestFences;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;

/** Passes the data sources of a test's context to {@link TestFences}, unless the test joins a real cluster. */
public final class TestDataSources implements DestructionAwareBeanPostProcessor, DisposableBean {
    /** The bean of {@code @HandoverTest}. */
    public static final String CLUSTER_BEAN = "handoverCluster";

    private final BeanFactory beans;
    private final TestFences fences = new TestFences();

    public TestDataSources(BeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Object source = bean instanceof JdbcFence fence ? fence.dataSource() : bean;
        if (source instanceof DataSource database && hasPrivateCluster()) {
            fences.add(database);
        }
        return bean;
    }

    private boolean hasPrivateCluster() {
        EmbeddedSettings settings =
                beans.getBeanProvider(EmbeddedSettings.class).getIfAvailable();
        return settings == null || settings.isOfTest() || beans.containsBean(CLUSTER_BEAN);
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return bean instanceof DataSource;
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String name) {
        fences.deleteRows();
    }

    @Override
    public void destroy() {
        fences.end();
    }
}
