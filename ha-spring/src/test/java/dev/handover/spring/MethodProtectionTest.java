package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.fencing.FencingGuard;
import dev.handover.fencing.InMemoryFence;
import dev.handover.guard.Guard;
import dev.handover.leadership.Leadership;
import dev.handover.spring.internal.methods.UnprotectedMethodException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.PriorityOrdered;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** An annotation that would do nothing ends the start, in applications as Spring Boot starts them. */
@Timeout(60)
@ExtendWith(OutputCaptureExtension.class)
@Tag(Tier.SLOW)
class MethodProtectionTest {
    private static final AtomicInteger RUNS = new AtomicInteger();

    private static ConfigurableApplicationContext start(List<Class<?>> sources, String... properties) {
        RUNS.set(0);
        List<String> arguments = new ArrayList<>(List.of(properties));
        arguments.add("--spring.jmx.enabled=false");
        return new SpringApplicationBuilder(sources.toArray(Class[]::new))
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .run(arguments.toArray(String[]::new));
    }

    /** What ends the start, without the exceptions that Spring puts around it. */
    private static UnprotectedMethodException refusal(Class<?> bean, String... properties) {
        return refusal(List.of(Handover.class, bean), properties);
    }

    private static UnprotectedMethodException refusal(List<Class<?>> sources, String... properties) {
        Throwable failure = catchThrowable(() -> start(sources, properties).close());
        while (failure != null && !(failure instanceof UnprotectedMethodException)) {
            failure = failure.getCause();
        }
        assertThat(failure).as("the start of %s", sources).isNotNull();
        return (UnprotectedMethodException) failure;
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        HandoverAutoConfiguration.class,
        HandoverGuardsAutoConfiguration.class,
        HandoverMethodsAutoConfiguration.class
    })
    static class Handover {}

    @Configuration(proxyBeanMethods = false)
    static class Leads {
        @Bean
        Throne billing() {
            Throne throne = new Throne();
            throne.give(7);
            return throne;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Fences {
        @Bean
        InMemoryFence shelf() {
            return new InMemoryFence("shelf", Duration.ofSeconds(1));
        }
    }

    @EnableScheduling
    static class Job {
        @LeaderOnly
        @Scheduled(fixedDelay = 5)
        public void bill() {
            RUNS.incrementAndGet();
        }
    }

    static class JobWithEpoch {
        @LeaderOnly
        public long bill(Leadership.Leading leading, @Epoch long epoch) {
            return leading.epoch() + epoch;
        }
    }

    @Test
    void shouldNotStartWhereNothingLeads(CapturedOutput output) {
        UnprotectedMethodException refusal = refusal(Job.class);
        assertThat(refusal)
                .hasMessageContaining("Job.bill")
                .hasMessageContaining("is @LeaderOnly")
                .hasMessageContaining("handover.zookeeper.connect-string")
                .hasMessageContaining("handover.allow-unprotected-methods=true");
        assertThat(RUNS).hasValue(0);
        assertThat(output).contains("APPLICATION FAILED TO START", "Description:", "Action:", refusal.problem());
    }

    @Test
    void shouldSayThatHandoverIsSwitchedOff() {
        assertThat(refusal(Job.class, "--handover.enabled=false")).hasMessageContaining("handover.enabled is false");
        assertThat(refusal(Caller.class, "--handover.enabled=false"))
                .hasMessageContaining("@Guarded(\"inventory\")")
                .hasMessageContaining("handover.enabled is false");
        assertThat(RUNS).hasValue(0);
    }

    @Test
    void shouldNotStartWithoutItsAutoConfiguration() {
        for (Class<?> bean : List.of(Job.class, Caller.class, Shelf.class)) {
            assertThat(refusal(List.of(bean)))
                    .hasMessageContaining("AutoConfiguration is not part of this application");
        }
    }

    @Test
    void shouldRunEverywhereIfTheApplicationSaysSo(CapturedOutput output) {
        for (String[] properties : new String[][] {
            {"--handover.allow-unprotected-methods=true"},
            {"--handover.allow-unprotected-methods=true", "--handover.enabled=false"}
        }) {
            try (ConfigurableApplicationContext context = start(
                    List.of(Handover.class, Job.class, JobWithEpoch.class, Caller.class, Shelf.class), properties)) {
                Await.until("the job runs", () -> RUNS.get() > 1);
                assertThat(context.getBean(JobWithEpoch.class).bill(null, 5)).isZero();
                assertThat(context.getBean(Caller.class).call()).isEqualTo(1);
                assertThat(context.getBean(Shelf.class).put(3)).isEqualTo(3);
            }
            assertThat(output)
                    .contains("WARN")
                    .contains("run on every instance and without protection")
                    .contains("@LeaderOnly Job.bill", "@Fenced Shelf.put");
        }
    }

    @Test
    void shouldProtectAllTheSameWhereSomethingLeads() {
        try (ConfigurableApplicationContext context = start(
                List.of(Handover.class, Leads.class, JobWithEpoch.class),
                "--handover.allow-unprotected-methods=true")) {
            assertThat(context.getBean(JobWithEpoch.class).bill(null, 5)).isEqualTo(14);
            context.getBean(Throne.class).take();
            assertThatThrownBy(() -> context.getBean(JobWithEpoch.class).bill(null, 5))
                    .isInstanceOf(dev.handover.NotLeaderException.class);
        }
    }

    @Test
    void shouldNeedNoNodeWithAnElectionAndAFenceOfItsOwn() {
        try (ConfigurableApplicationContext context =
                start(List.of(Handover.class, Leads.class, Fences.class, JobWithEpoch.class, Shelf.class))) {
            assertThat(context.getBean(JobWithEpoch.class).bill(null, 0)).isEqualTo(14);
            assertThat(context.getBean(Shelf.class).put(5)).isEqualTo(5);
            assertThatThrownBy(() -> context.getBean(Shelf.class).put(3))
                    .isInstanceOf(dev.handover.FencedException.class);
        }
    }

    static class Caller {
        @Guarded("inventory")
        public int call() {
            return 1;
        }
    }

    static class Shelf {
        @Fenced
        public long put(@Epoch long epoch) {
            return epoch;
        }
    }

    // names

    static class Misspelt {
        @LeaderOnly("biling")
        public void bill() {}
    }

    static class WrongFence {
        @Fenced("shelv")
        public void put(@Epoch long epoch) {}
    }

    static class AnyGuard {
        @Guarded
        public void call() {}
    }

    @Configuration(proxyBeanMethods = false)
    static class TwoGuards {
        @Bean
        Guard one() {
            return Guard.named("one").build();
        }

        @Bean
        Guard two() {
            return Guard.named("two").build();
        }
    }

    @Test
    void shouldSayWhichNamesThereAre() {
        assertThat(refusal(List.of(Handover.class, Leads.class, Misspelt.class)))
                .hasMessageContaining("@LeaderOnly(\"biling\")")
                .hasMessageContaining("[billing]");
        assertThat(refusal(
                        List.of(Handover.class, Leads.class, Misspelt.class),
                        "--handover.allow-unprotected-methods=true"))
                .as("a misspelt name is no wish")
                .hasMessageContaining("[billing]");
        assertThat(refusal(List.of(Handover.class, Fences.class, WrongFence.class)))
                .hasMessageContaining("[shelf]");
        assertThat(refusal(List.of(Handover.class, Shelf.class))).hasMessageContaining("no bean of type FencingGuard");
        assertThat(refusal(List.of(Handover.class, AnyGuard.class))).hasMessageContaining("there are 0");
        assertThat(refusal(List.of(Handover.class, TwoGuards.class, AnyGuard.class)))
                .hasMessageContaining("[one, two]");
    }

    // what a proxy cannot intercept

    static class FinalMethod {
        @LeaderOnly
        public final void bill() {}
    }

    static class PrivateMethod {
        @LeaderOnly
        @SuppressWarnings("UnusedMethod")
        private void bill() {}
    }

    static class StaticMethod {
        @LeaderOnly
        public static void bill() {}
    }

    static final class FinalClass {
        @LeaderOnly
        public void bill() {}
    }

    record Recorded() {
        @LeaderOnly
        public void bill() {}
    }

    static class WrongEpoch {
        @LeaderOnly
        public void bill(@Epoch int epoch) {}
    }

    static class OtherFuture {
        @LeaderOnly
        public ForkJoinTask<String> bill() {
            return ForkJoinTask.adapt(() -> "");
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                FinalMethod.class,
                PrivateMethod.class,
                StaticMethod.class,
                FinalClass.class,
                Recorded.class,
                WrongEpoch.class,
                OtherFuture.class
            })
    void shouldRefuseWhatCannotBeIntercepted(Class<?> bean) {
        assertThat(refusal(List.of(Handover.class, Leads.class, bean)))
                .hasMessageContaining(bean.getSimpleName() + ".bill");
        assertThat(refusal(List.of(Handover.class, Leads.class, bean), "--spring.main.lazy-initialization=true"))
                .hasMessageContaining(bean.getSimpleName() + ".bill");
    }

    interface Billing {
        @LeaderOnly
        String bill();
    }

    static class BillingImplementation implements Billing {
        @Override
        public String bill() {
            return "billed";
        }
    }

    @Test
    void shouldTakeTheAnnotationOfAnInterface() {
        try (ConfigurableApplicationContext context =
                start(List.of(Handover.class, Leads.class, BillingImplementation.class, Client.class))) {
            Throne throne = context.getBean(Throne.class);
            assertThat(context.getBean(BillingImplementation.class).bill()).isEqualTo("billed");
            assertThat(context.getBean("client", Billing.class).bill()).isEqualTo("by a proxy");
            throne.take();
            for (Billing billing : context.getBeansOfType(Billing.class).values()) {
                assertThatThrownBy(billing::bill).isInstanceOf(dev.handover.NotLeaderException.class);
            }
        }
    }

    /** As those of declarative HTTP interfaces. */
    @Configuration(proxyBeanMethods = false)
    static class Client {
        @Bean
        FactoryBean<Billing> client() {
            return new FactoryBean<>() {
                @Override
                public Billing getObject() {
                    return (Billing) java.lang.reflect.Proxy.newProxyInstance(
                            Billing.class.getClassLoader(),
                            new Class<?>[] {Billing.class},
                            (proxy, method, arguments) -> method.getName().equals("bill") ? "by a proxy" : "client");
                }

                @Override
                public Class<?> getObjectType() {
                    return Billing.class;
                }
            };
        }
    }

    // made too early

    @Configuration(proxyBeanMethods = false)
    static class Early {
        @Bean
        static First processor(JobWithEpoch job) {
            return new First();
        }
    }

    static class First implements BeanPostProcessor, PriorityOrdered {
        @Override
        public int getOrder() {
            return 0;
        }
    }

    @Test
    void shouldRefuseABeanThatIsMadeBeforeItsProxy() {
        assertThat(refusal(List.of(Handover.class, Leads.class, Early.class, JobWithEpoch.class)))
                .hasMessageContaining("JobWithEpoch.bill")
                .hasMessageContaining("BeanPostProcessor");
    }

    // calls within the bean

    static class Within {
        private final List<String> done = new ArrayList<>();

        @Lazy
        @Autowired
        private Within self;

        public void throughTheProxy(boolean twice) {
            self.bill(twice ? 2 : 1, "x");
        }

        @LeaderOnly
        public void all() {
            helper();
        }

        private void helper() {
            bill(done.size() + 1, "x"); // by a method that is protected alike
        }

        @LeaderOnly
        public void bill(int count, String what) {
            done.add(what + count);
        }
    }

    static class ByMethod {
        public void tick(long time, boolean twice) {
            bill(time + 1, twice ? "2" : "1");
        }

        @LeaderOnly
        public void bill(long time, String what) {}
    }

    static class ByReference {
        public CompletableFuture<Void> tick() {
            return CompletableFuture.runAsync(this::bill);
        }

        @LeaderOnly
        public void bill() {}
    }

    static class ByLambda {
        public Runnable tick() {
            return () -> helper();
        }

        private void helper() {
            if (hashCode() != 0) {
                bill();
            }
        }

        @LeaderOnly
        public void bill() {}
    }

    abstract static class Template {
        public void tick() {
            bill();
        }

        abstract void bill();
    }

    static class ByTemplate extends Template {
        @LeaderOnly
        @Override
        public void bill() {}
    }

    static class ByOtherProtection {
        @Guarded("billing")
        public void tick() {
            bill();
        }

        @LeaderOnly
        public void bill() {}
    }

    @ParameterizedTest
    @ValueSource(
            classes = {ByMethod.class, ByReference.class, ByLambda.class, ByTemplate.class, ByOtherProtection.class})
    void shouldRefuseCallsWithinTheBean(Class<?> bean) {
        assertThat(refusal(List.of(Handover.class, Leads.class, bean)))
                .hasMessageContaining(bean.getSimpleName() + ".bill")
                .hasMessageContaining("'tick' calls it within the bean");
    }

    @Test
    void shouldNotRefuseCallsThroughTheProxyOrFromWhatIsProtectedAlike() {
        try (ConfigurableApplicationContext context = start(List.of(Handover.class, Leads.class, Within.class))) {
            context.getBean(Within.class).throughTheProxy(true);
            context.getBean(Within.class).all();
        }
    }

    // fences that end with the method

    static class LateFence {
        @Fenced
        public CompletableFuture<String> put(@Epoch long epoch) {
            return new CompletableFuture<>();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import(Fences.class)
    static class HiddenFence {
        @Bean
        @org.springframework.context.annotation.Primary
        FencingGuard hidden() {
            return new InMemoryFence("hidden", Duration.ofSeconds(1));
        }
    }

    @Test
    void shouldRefuseAFenceThatEndsBeforeTheWork() {
        for (Class<?> fences : List.of(Fences.class, HiddenFence.class)) {
            assertThat(refusal(List.of(Handover.class, fences, LateFence.class)))
                    .hasMessageContaining("LateFence.put")
                    .hasMessageContaining("CompletableFuture")
                    .hasMessageContaining("InMemoryFence");
        }
    }
}
