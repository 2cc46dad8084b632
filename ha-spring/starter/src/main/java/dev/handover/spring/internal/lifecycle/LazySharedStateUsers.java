package dev.handover.spring.internal.lifecycle;

import dev.handover.logging.internal.Loggers;
import dev.handover.shared.SharedState;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Lookup;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Creates the {@link SharedState} bean at the start if a bean will need it later, as with
 * {@code spring.main.lazy-initialization} or an {@code ObjectProvider}. Otherwise only instances that have served such
 * a request would have a copy, and the others could not take over.
 */
public final class LazySharedStateUsers implements SmartInitializingSingleton {
    private static final Logger LOG = Loggers.of(LazySharedStateUsers.class);

    /** Annotations of injected members. They are named, because those of Jakarta may not be on the class path. */
    private static final List<String> INJECTING = List.of(
            Autowired.class.getName(), Value.class.getName(), "jakarta.inject.Inject", "jakarta.annotation.Resource");

    /** Generic types in which Spring injects beans. */
    private static final List<Class<?>> WRAPPERS =
            List.of(ObjectFactory.class, Optional.class, Collection.class, Map.class);

    private final ConfigurableListableBeanFactory beans;
    private final String sharedState;

    /** Creates the check for the {@code SharedState} bean with this name. */
    public LazySharedStateUsers(ConfigurableListableBeanFactory beans, String sharedState) {
        this.beans = beans;
        this.sharedState = sharedState;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (!beans.containsBeanDefinition(sharedState) || beans.containsSingleton(sharedState)) {
            return;
        }
        for (String name : beans.getBeanDefinitionNames()) {
            if (needsSharedState(name)) {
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
            return injects(name, definition);
        } catch (RuntimeException | LinkageError e) { // must not prevent a start that works without this bean
            LOG.debug("The class of bean '{}' cannot be inspected", name, e);
            return false;
        }
    }

    private boolean injects(String name, RootBeanDefinition definition) {
        Set<Class<?>> classes = new LinkedHashSet<>();
        Class<?> exposed = beans.getType(name, false); // resolves the factory method
        if (exposed != null) {
            classes.add(ClassUtils.getUserClass(exposed));
        }
        // The exposed type is not the bean's own class if it is a proxy, or the product of a FactoryBean.
        List<Executable> creators = new ArrayList<>();
        Class<?> declared = definition.hasBeanClass() ? definition.getBeanClass() : exposed;
        Method factory = definition.getResolvedFactoryMethod();
        if (factory != null) {
            creators.add(factory);
            classes.add(factory.getReturnType());
        } else if (declared != null) {
            Class<?> own = ClassUtils.getUserClass(declared);
            creators.addAll(List.of(own.getDeclaredConstructors()));
            classes.add(own);
        }
        boolean exists = beans.containsSingleton(name);
        return creators.stream().anyMatch(creator -> takes(creator, exists))
                || classes.stream().anyMatch(type -> hasInjectedMember(type, definition, exists));
    }

    private static boolean hasInjectedMember(Class<?> type, RootBeanDefinition definition, boolean exists) {
        List<AnnotatedElement> found = new ArrayList<>();
        ReflectionUtils.doWithFields(
                type, found::add, field -> isNeed(field.getGenericType(), exists) && isInjected(field));
        ReflectionUtils.doWithMethods(
                type,
                found::add,
                method -> (takes(method, exists) && (isInjected(method) || isSetBy(definition, method)))
                        || (method.getReturnType() == SharedState.class && method.isAnnotationPresent(Lookup.class)));
        return !found.isEmpty();
    }

    private static boolean takes(Executable called, boolean exists) {
        return Arrays.stream(called.getGenericParameterTypes()).anyMatch(type -> isNeed(type, exists));
    }

    /**
     * Returns whether an injected value of this type will need the shared state.
     *
     * @param exists whether the bean was created already. What it takes directly was then something else, or nothing
     */
    private static boolean isNeed(Type declared, boolean exists) {
        if (declared instanceof Class<?>) {
            return !exists && (declared == SharedState.class || declared == SharedState[].class);
        }
        ResolvableType type = ResolvableType.forType(declared);
        Class<?> raw = type.toClass();
        boolean isWrapper = raw.getName().equals("jakarta.inject.Provider")
                || WRAPPERS.stream().anyMatch(wrapper -> wrapper.isAssignableFrom(raw));
        return isWrapper && Stream.of(type.resolveGenerics()).anyMatch(SharedState.class::equals);
    }

    private static boolean isInjected(AnnotatedElement member) {
        return INJECTING.stream().anyMatch(MergedAnnotations.from(member)::isPresent);
    }

    /** Returns whether the definition calls this setter, as one in XML can. */
    private static boolean isSetBy(RootBeanDefinition definition, Method method) {
        String name = method.getName();
        return name.startsWith("set")
                && (definition.getResolvedAutowireMode() == RootBeanDefinition.AUTOWIRE_BY_TYPE
                        || definition.getPropertyValues().contains(StringUtils.uncapitalize(name.substring(3))));
    }
}
