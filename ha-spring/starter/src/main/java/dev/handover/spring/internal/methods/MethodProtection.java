package dev.handover.spring.internal.methods;

import dev.handover.logging.internal.Loggers;
import dev.handover.spring.Epoch;
import dev.handover.spring.Fenced;
import dev.handover.spring.Guarded;
import dev.handover.spring.LeaderOnly;
import dev.handover.spring.internal.lifecycle.TestContextMark;
import java.lang.reflect.Parameter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.KotlinDetector;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Ensures that {@link LeaderOnly}, {@link Guarded} and {@link Fenced} take effect. If one would not, the application
 * does not start. Each bean is checked when it is created, before its proxies are. All others are checked when the
 * singletons exist, before any scheduled method runs. This check is active in every application, whichever parts of the
 * auto-configuration it uses.
 */
public final class MethodProtection
        implements BeanPostProcessor, SmartInitializingSingleton, EnvironmentAware, Ordered {
    public static final String BEAN = "handoverMethodProtection";

    private static final Logger LOG = Loggers.of(MethodProtection.class);

    private final ConfigurableListableBeanFactory beans;
    private final Map<Class<?>, List<Protection.On>> methods = new ConcurrentHashMap<>();
    private final Set<String> processed = ConcurrentHashMap.newKeySet();
    private final GuardedMethods guards = new GuardedMethods();
    private final boolean inTest;
    private @Nullable UnprotectedMethods unprotected;
    private @Nullable ProtectionTargets targets;

    MethodProtection(BeanFactory factory) {
        this.beans = (ConfigurableListableBeanFactory) factory;
        this.inTest = beans.containsSingleton(TestContextMark.BEAN);
    }

    @Override
    public void setEnvironment(Environment environment) {
        boolean slice = beans.getSingleton(TestContextMark.BEAN) instanceof TestContextMark mark && mark.slice();
        unprotected = new UnprotectedMethods(environment, slice);
        targets = new ProtectionTargets(beans, environment, unprotected);
    }

    /** Returns an order before the advices, which are next to last and last. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE - 2;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof AopInfrastructureBean)) { // a scoped proxy; the bean behind it is checked itself
            Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
            List<Protection.On> found = in(type);
            if (!found.isEmpty()) {
                processed.add(name);
                check(found, name, type, bean.getClass());
            }
        }
        return bean;
    }

    /** Returns the annotated methods of all beans that were checked so far. */
    public List<Protection.On> methods() {
        return methods.values().stream().flatMap(List::stream).toList();
    }

    private List<Protection.On> in(Class<?> type) {
        return methods.computeIfAbsent(type, each -> {
            CatchUpRule.checkLeaderOnly(each);
            return Protection.in(each);
        });
    }

    private void check(List<Protection.On> found, String bean, Class<?> type, Class<?> proxy) {
        boolean advised = false;
        for (Protection.On method : found) {
            checkSchedule(method);
            if (beans.containsLocalBean(method.kind().advice)) {
                checkInterception(method, bean, type, proxy);
                if (method.kind() == Protection.GUARDED) {
                    FallbackMethods.check(method, bean, type, beans);
                }
                advised = true;
            } else {
                targets().missingAdvice(method, bean);
            }
        }
        if (advised) {
            checkSelfInvocations(found, bean, type);
        }
    }

    /** Without a scheduler on any instance, missed runs would never be made up for, and nothing would report it. */
    private void checkSchedule(Protection.On method) {
        if (!inTest
                && method.kind() == Protection.LEADER_ONLY
                && CatchUpRule.on(method.method()) != null
                && !beans.containsBean(ScheduledProcessor.BEAN)) {
            LOG.warn(
                    "{} is @CatchUp, and scheduling is not enabled. Unless other instances run it, add @EnableScheduling",
                    method.label());
        }
    }

    private static void checkInterception(Protection.On method, String bean, Class<?> type, Class<?> proxy) {
        String obstacle = Interception.obstacle(method.method(), type, proxy);
        if (obstacle != null) {
            throw UnprotectedMethods.refusal(
                    method,
                    bean,
                    "the method " + obstacle
                            + ": calls of it cannot be intercepted, and the annotation would do nothing",
                    "Make it a public method that is neither final nor static, of a class that is not final.");
        }
        if (CatchUpRule.on(method.method()) != null) {
            CatchUpRule.scheduled(method.method());
        }
        PartitionMethods.checkParameter(method, bean);
        boolean maySuspend = method.kind() == Protection.GUARDED;
        String answer = ReturnKind.obstacle(method.method(), maySuspend);
        if (answer != null) {
            throw UnprotectedMethods.refusal(
                    method,
                    bean,
                    "the method " + answer,
                    KotlinDetector.isSuspendingFunction(method.method())
                            ? maySuspend
                                    ? "Add org.jetbrains.kotlinx:kotlinx-coroutines-reactor and org.jetbrains.kotlin:kotlin-reflect."
                                    : "Remove 'suspend', and put the body into runBlocking { ... }."
                            : "Return the result itself, a CompletionStage, a CompletableFuture, a Future, or a Mono or Flux.");
        }
        for (Parameter parameter : method.method().getParameters()) {
            if (parameter.isAnnotationPresent(Epoch.class) && !LeadershipArguments.isEpoch(parameter)) {
                throw UnprotectedMethods.refusal(
                        method,
                        bean,
                        "its @Epoch parameter is of type " + parameter.getType().getSimpleName(),
                        "Declare the parameter as long.");
            }
        }
    }

    /**
     * Refuses calls within the bean, which bypass its proxy. They are harmless from a method that is protected in the
     * same way.
     */
    private static void checkSelfInvocations(List<Protection.On> found, String bean, Class<?> type) {
        SelfInvocations calls = new SelfInvocations(ClassUtils.getUserClass(type));
        for (Protection.On method : found) {
            Set<String> alike = found.stream()
                    .filter(other -> other.rule().equals(method.rule()))
                    .map(other -> SelfInvocations.key(other.method()))
                    .collect(Collectors.toSet());
            String caller = calls.entrance(SelfInvocations.key(method.method()), alike);
            if (caller != null) {
                throw UnprotectedMethods.refusal(
                        method,
                        bean,
                        "'" + caller + "' calls it within the bean, past the proxy that would protect it",
                        "Move " + method.method().getName() + " to another bean and call it there; or annotate "
                                + caller
                                + " in the same way; or have both call a private method that is not annotated, if '"
                                + caller + "' is to run unprotected.");
            }
        }
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (String name : beans.getBeanDefinitionNames()) {
            Object made = beans.getSingleton(name);
            if (made == null || made instanceof FactoryBean<?>) {
                Class<?> type = beans.getType(name, false);
                if (type != null) { // not created yet, so only its class can be checked
                    checkLater(name, type);
                }
            } else if (!(made instanceof AopInfrastructureBean)) {
                List<Protection.On> found = in(AopProxyUtils.ultimateTargetClass(made));
                if (!found.isEmpty() && !processed.contains(name) && !inTest) { // in tests, mocks may replace beans
                    throw early(found.get(0), name);
                }
                checkTargets(found, name);
            }
        }
        unprotected().logWarning();
        if (!inTest) { // a test without a scheduler calls its jobs itself
            JobCandidacies.apply(beans, targets().leaderships());
        }
        if (beans.containsLocalBean(Protection.GUARDED.advice)) {
            guards.report(beans.getBean(GuardBeans.class));
        }
    }

    private void checkLater(String name, Class<?> type) {
        List<Protection.On> found = in(type);
        if (!found.isEmpty() && !processed.contains(name)) {
            check(found, name, ClassUtils.getUserClass(type), type);
        }
        checkTargets(found, name);
    }

    private void checkTargets(List<Protection.On> found, String name) {
        for (Protection.On method : found) {
            targets().check(method, name);
            if (method.kind() == Protection.GUARDED) {
                guards.add(beans, method, name);
            }
        }
    }

    private static UnprotectedMethodException early(Protection.On method, String bean) {
        return UnprotectedMethods.refusal(
                method,
                bean,
                "the bean was made before anything could be put around its methods",
                "A BeanPostProcessor or BeanFactoryPostProcessor needs the bean, or it is one: have that take an ObjectProvider or a @Lazy parameter, and make its @Bean method static.");
    }

    private UnprotectedMethods unprotected() {
        return Objects.requireNonNull(unprotected);
    }

    private ProtectionTargets targets() {
        return Objects.requireNonNull(targets);
    }
}
