package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.spring.internal.properties.InvalidPropertyException;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** Settings that differ between ahead-of-time processing and the start. {@link AotTest} has the generated code. */
class AotSettingsTest {
    private static final String BEAN = "handoverFixedSettings";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            handover.blue-green.colour  | handover.store=database | handover.store=database handover.blue-green.colour=blue
            handover.blue-green.colour  | handover.store=database handover.blue-green.colour=blue | handover.store=database
            handover.archive.rehearse   | handover.store=database handover.blue-green.colour=blue | handover.blue-green.colour=blue handover.archive.rehearse=true
            handover.cache.enabled      | handover.store=database | handover.cache.enabled=true
            spring.cache.type           | handover.store=database handover.cache.enabled=true | handover.cache.enabled=true spring.cache.type=none
            handover.enabled            | handover.enabled=${HA}  | handover.enabled=false
            handover.enabled            | handover.enabled=false  | handover.store=database
            handover.readiness          | handover.store=database | handover.readiness=false
            handover.election.path      | handover.store=zookeeper | handover.election.path=/jobs
            handover.zookeeper.embedded | handover.store=zookeeper | handover.zookeeper.embedded=true
            handover.store              | handover.cluster=shop   | handover.store=database
            handover.voters             | handover.cluster=shop   | handover.voters[0]=a=127.0.0.1:7101
            """)
    void shouldRefuseASettingThatWouldChooseOtherBeans(String key, String build, String start) {
        BeanDefinition check = process(build);

        assertThatThrownBy(() -> start(check, start))
                .isInstanceOf(InvalidPropertyException.class)
                .hasMessageContainingAll(key + ": is ", "ahead of time", "-Dspring.aot.enabled");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            handover.store=database handover.blue-green.colour=blue      | handover.blue-green.colour=green
            handover.store=database handover.blue-green.colour=${COLOUR} | handover.blue-green.colour=green
            handover.store=database                                      | handover.data-directory=/var/lib/shop
            handover.store=database                                      | handover.voters=a=127.0.0.1:7101
            handover.store=database                                      | handover.readiness=true handover.cache.enabled=false
            handover.enabled=false                                       | handover.enabled=off handover.blue-green.colour=
            """)
    void shouldAcceptSettingsThatWorkWithTheBeansOfTheBuild(String build, String start) {
        BeanDefinition check = process(build);

        assertThatCode(() -> start(check, start)).doesNotThrowAnyException();
    }

    private static BeanDefinition process(String settings) {
        System.setProperty("spring.aot.processing", "true"); // as Spring Boot's build plugins do
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            TestPropertyValues.of(Stream.of(settings.split(" "))).applyTo(context);
            context.register(Application.class);
            context.refreshForAotProcessing(new RuntimeHints());
            return context.getBeanDefinition(BEAN);
        } finally {
            System.clearProperty("spring.aot.processing");
        }
    }

    private static void start(BeanDefinition check, String settings) {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            TestPropertyValues.of(Stream.of(settings.split(" "))).applyTo(context);
            context.registerBeanDefinition(BEAN, check);
            context.refresh();
        }
    }

    @EnableAutoConfiguration
    static class Application {}
}
