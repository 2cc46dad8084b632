package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.NotLeaderException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.event.EventListener;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;

/** Callers that would take a skipped call of a {@link LeaderOnly} method for a success. */
@ExtendWith(OutputCaptureExtension.class)
class SkippedCallersTest {
    private final ApplicationContextRunner follower = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(HandoverMethodsAutoConfiguration.class))
            .withBean(Throne.class)
            .withBean(Desk.class);

    @Retention(RetentionPolicy.RUNTIME)
    @interface MailListener {}

    static class Desk {
        @LeaderOnly
        @PostMapping("/close")
        public void post() {}

        @LeaderOnly
        @GetMapping("/total")
        public Optional<String> get() {
            return Optional.of("7");
        }

        @LeaderOnly
        @MailListener
        public void mail() {}

        @LeaderOnly
        @EventListener
        public void event(String event) {}
    }

    @Test
    void shouldRefuseARequest() {
        follower.run(context -> {
            assertThatThrownBy(context.getBean(Desk.class)::post).isInstanceOf(NotLeaderException.class);
            assertThatThrownBy(context.getBean(Desk.class)::get).isInstanceOf(NotLeaderException.class);
        });
    }

    @Test
    void shouldWarnOfAnUnknownKindOfListenerAndRefuseItsMessages(CapturedOutput output) {
        follower.run(context -> {
            assertThatThrownBy(context.getBean(Desk.class)::mail).isInstanceOf(NotLeaderException.class);
            context.publishEvent("an event of the application is skipped");
            assertThat(output)
                    .containsOnlyOnce("Desk.mail is a @LeaderOnly listener")
                    .doesNotContain("Desk.event is");
        });
    }
}
