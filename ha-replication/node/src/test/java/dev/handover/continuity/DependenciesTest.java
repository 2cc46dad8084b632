package dev.handover.continuity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.handover.Registration;
import dev.handover.continuity.Dependency.Kind;
import dev.handover.continuity.Dependency.State;
import dev.handover.continuity.internal.dependency.DependencyProfile;
import dev.handover.continuity.internal.dependency.MonitoredDependency;
import dev.handover.guard.EndpointGroup;
import dev.handover.guard.EndpointGroupBuilder;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardBuilder;
import dev.handover.guard.GuardRegistry;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class DependenciesTest {
    private static final String[] PIECES = {
        "\"",
        "\\",
        "]",
        "<b>",
        "&lt;",
        "#35;",
        "%%{init}%%",
        "`",
        "*",
        "_",
        "$$",
        "fa:fa-x",
        "direction TB",
        "www.a.b",
        "1. ",
        "- ",
        "end",
        "ü",
        "\uD83D\uDE00",
        ";",
        "-->",
        " ",
        "a"
    };

    private final Dependencies dependencies = Dependencies.withoutNode("a");

    private static Guard down(Guard guard) {
        guard.circuitBreaker().orElseThrow().transitionToForcedOpenState();
        return guard;
    }

    @Test
    void shouldReportAnOutageOnlyForWhatIsCritical() {
        dependencies.add(down(Guard.named("ratings").build()));
        assertThat(dependencies.outage()).isEmpty();

        Registration added =
                dependencies.add(down(Guard.named("payments").critical().build()));
        assertThat(dependencies.outage())
                .contains("critical guard 'payments' is down: its circuit breaker was opened by hand");

        added.close();
        assertThat(dependencies.outage()).isEmpty();
    }

    @Test
    void shouldShowEachDependencyOfARegistryOnce() {
        GuardRegistry registry = GuardRegistry.create();
        dependencies.add(registry);
        dependencies.add(Kind.GUARD, "payments", "refunds");
        dependencies.add(Kind.GUARD, "paymnets", "vouchers");
        dependencies.add(down(Guard.named("payments").in(registry).build()), "checkout");
        EndpointGroup.<String>named("stock")
                .endpoint("a", "a")
                .critical()
                .in(registry)
                .build();

        assertThat(dependencies.list())
                .extracting(Dependency::name, Dependency::critical, Dependency::state, Dependency::stops)
                .containsExactly(
                        tuple("payments", false, State.DOWN, List.of("checkout", "refunds")),
                        tuple("paymnets", false, State.UNKNOWN, List.of("vouchers")),
                        tuple("stock", true, State.UNKNOWN, List.of()));
    }

    @Test
    void shouldEndTheRiskOfAMissingTimeLimitWithItsRemedy() {
        GuardRegistry before = GuardRegistry.create();
        GuardRegistry after = GuardRegistry.create();
        Guard.named("payments").critical().withoutTimeLimit().in(before).build();
        Guard.named("payments")
                .critical()
                .withoutTimeLimit()
                .timeLimit(Duration.ofSeconds(2))
                .in(after)
                .build();
        stock().in(before).build();
        stock().guard(guard -> guard.timeLimit(Duration.ofSeconds(2))).in(after).build();

        assertThat(DependencyProfile.risks("a", MonitoredDependency.in(before).stream()))
                .extracting(Risk::remedy)
                .satisfiesExactly(
                        group -> assertThat(group).endsWith(".guard(guard -> guard.timeLimit(Duration.ofSeconds(2)))"),
                        guard -> assertThat(guard).contains(" .timeLimit(Duration.ofSeconds(2)),"));
        assertThat(DependencyProfile.risks("a", MonitoredDependency.in(after).stream()))
                .isEmpty();
    }

    private static EndpointGroupBuilder<String> stock() {
        return EndpointGroup.<String>named("stock")
                .endpoint("a", "a")
                .critical()
                .guard(GuardBuilder::withoutTimeLimit);
    }

    @Test
    void shouldReadWhatWasPublishedAndSkipWhatItDoesNotKnow() {
        Random random = new Random(2);
        for (int round = 0; round < 500; round++) {
            String text = PIECES[random.nextInt(PIECES.length)] + PIECES[random.nextInt(PIECES.length)];
            Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
            Dependency one = new Dependency(kind, text, random.nextBoolean(), State.UP, "", List.of(text + "\t\n"));

            assertThat(DependencyProfile.decode("QUEUE\tq\tcritical\nLOG\n" + DependencyProfile.encode(List.of(one))))
                    .extracting(Dependency::kind, Dependency::name, Dependency::critical, Dependency::stops)
                    .containsExactly(tuple(kind, text, one.critical(), List.of(text + "  ")));
        }
    }

    @Test
    void shouldShowAnElectionWithoutLeavingTheService() {
        AtomicReference<Supplier<Leadership>> known =
                new AtomicReference<>(() -> new Leadership.Unsure(Instant.EPOCH, "no session"));
        dependencies.add(
                "billing",
                (LeadershipSource) Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {LeadershipSource.class},
                        (proxy, method, arguments) -> known.get().get()),
                "invoices");
        assertThat(dependencies.list()).extracting(Dependency::state).containsExactly(State.DOWN);
        assertThat(dependencies.outage()).isEmpty();

        known.set(() -> new Leadership.Following("b", 2));
        assertThat(dependencies.list()).extracting(Dependency::detail).containsExactly("b leads");

        known.set(() -> {
            throw new IllegalStateException("closed");
        });
        assertThat(dependencies.list()).extracting(Dependency::state).containsExactly(State.UNKNOWN);
    }

    @Test
    void shouldRefuseTextsOfAWrongLength() {
        assertThatThrownBy(() -> dependencies.add(Kind.LOG, "orders", " ")).hasMessageContaining("use 1 to 200");
        assertThatThrownBy(() -> dependencies.add(Kind.LOG, "x".repeat(201))).hasMessageContaining("201 characters");
    }

    @Test
    void shouldKeepAnyTextAsText() {
        Random random = new Random(1);
        for (int round = 0; round < 500; round++) {
            StringBuilder text = new StringBuilder();
            random.ints(4, 0, PIECES.length).forEach(piece -> text.append(PIECES[piece]));
            Dependencies one = Dependencies.withoutNode("a");
            one.add(Kind.GUARD, "two\nlines", text + "x");

            Matcher label =
                    Pattern.compile("(?m)^  f0\\(\\[\"([\\w .#;-]+)\"]\\)$").matcher(one.toMermaid());
            assertThat(label.find()).as(one.toMermaid()).isTrue();
            assertThat(label.group(1)).doesNotContain("direction ", "www.", "_", "--", ". ");
            assertThat(decoded("#(\\d+);", 10, label.group(1))).isEqualTo(text + "x");
            assertThat(one.toMermaid()).hasLineCount(7);

            String json = one.toJson();
            String stops = json.substring(json.indexOf("\"stops\":[\"") + 10, json.length() - "\"]}]}".length());
            assertThat(json).matches("[ -~]*").doesNotContain("<", ">", "&");
            assertThat(stops).matches("([^\"\\\\]|\\\\[\"\\\\u])*");
            assertThat(decoded("\\\\u(\\p{XDigit}{4})", 16, stops).replaceAll("\\\\(.)", "$1"))
                    .isEqualTo(text + "x");
        }
    }

    private static String decoded(String escape, int radix, String text) {
        return Pattern.compile(escape)
                .matcher(text)
                .replaceAll(
                        code -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), radix))));
    }
}
