package dev.handover.spring;

import dev.handover.logging.Loggers;
import dev.handover.shared.SharedState;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.util.ReflectionUtils;

/**
 * Creates the {@link SharedState} bean at the start if a bean that is created later will need it, as with
 * {@code spring.main.lazy-initialization}. Otherwise only instances that have served such a request would have a copy,
 * and the others could not take over.
 */
final class LazySharedStateUsers implements SmartInitializingSingleton {
    private static final Logger LOG = Loggers.of(LazySharedStateUsers.class);

    private final ConfigurableListableBeanFactory beans;
    private final String sharedState;

    /** Creates the check for the {@code SharedState} bean with this name. */
    LazySharedStateUsers(ConfigurableListableBeanFactory beans, String sharedState) {
        this.beans = beans;
        this.sharedState = sharedState;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (!beans.containsBeanDefinition(sharedState) || beans.containsSingleton(sharedState)) {
            return;
        }
        for (String name : beans.getBeanDefinitionNames()) {
            if (!beans.containsSingleton(name) && needsSharedState(name)) {
                beans.getBean(sharedState);
                return;
            }
        }
    }

    private boolean needsSharedState(String name) {
        if (!(beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)
                || definition.isAbstract()) {
            return false;
        }
        try {
            return injected(name, definition).contains(SharedState.class);
        } catch (RuntimeException | LinkageError e) { // must not prevent a start that works without this bean
            LOG.debug("The class of bean '{}' cannot be inspected", name, e);
            return false;
        }
    }

    /** Returns the types of a bean's parameters, and of its fields and setters with {@link Autowired}. */
    private List<Class<?>> injected(String name, RootBeanDefinition definition) {
        Class<?> type = beans.getType(name, false); // resolves the factory method
        List<Executable> called = new ArrayList<>();
        List<Class<?>> types = new ArrayList<>();
        Method factory = definition.getResolvedFactoryMethod();
        if (factory != null) {
            called.add(factory);
        } else if (type != null) {
            called.addAll(List.of(type.getDeclaredConstructors()));
        }
        if (type != null) {
            ReflectionUtils.doWithMethods(type, called::add, method -> method.isAnnotationPresent(Autowired.class));
            ReflectionUtils.doWithFields(
                    type, field -> types.add(field.getType()), field -> field.isAnnotationPresent(Autowired.class));
        }
        called.forEach(one -> types.addAll(List.of(one.getParameterTypes())));
        return types;
    }
}
