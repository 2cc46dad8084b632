package dev.handover.spring.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.handover.CommandRejectedException;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.replication.Command;
import dev.handover.replication.StateMachine;
import dev.handover.replication.typed.Codec;
import dev.handover.replication.typed.TypedStateMachine;
import dev.handover.spring.internal.observation.CommandEnvelope;
import dev.handover.spring.internal.observation.ObservedStateMachine;
import dev.handover.testkit.InMemoryCluster;
import io.micrometer.observation.ObservationRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** No release applies a command without a field that matters to its sender. The first node leads, the second sends. */
@Tag(Tier.SLOW)
class NewFieldsTest {
    record Plain(int price) {}

    record Discounted(int price, int discount, String code) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Indifferent(int price) {}

    @JsonIgnoreProperties({"discount", "code"})
    record WithoutDiscount(int price) {}

    record Renamed(@JsonAlias("price") int cents) {}

    record Flat(@JsonUnwrapped Plain plain) {}

    record PlainCart(Map<String, List<Plain>> lines) {}

    record DiscountedCart(Map<String, List<Discounted>> lines) {}

    record PlainSet(Set<Plain> lines) {}

    record DiscountedSet(Set<Discounted> lines) {}

    record Required(int price, String currency) {
        Required {
            Objects.requireNonNull(currency);
        }
    }

    /** Its default is not 0, and its {@code equals} ignores the new field. */
    static final class Split {
        public int price;
        public int parts = 1;

        static Split into(int parts) {
            Split split = new Split();
            split.parts = parts;
            return split;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Split split && split.price == price;
        }

        @Override
        public int hashCode() {
            return price;
        }
    }

    private static final class Orders<C> extends TypedStateMachine<C, String> {
        final List<C> applied = new ArrayList<>();
        private final Class<C> type;

        Orders(Class<C> type) {
            super(JacksonCodec.of(type), Codec.text(text -> text, text -> text));
            this.type = type;
        }

        @Override
        public String apply(C command, Command entry) {
            applied.add(command);
            return "done";
        }

        @Override
        public String implementationVersion() {
            return type.getSimpleName();
        }
    }

    private final List<Class<?>> releases = new ArrayList<>();
    private InMemoryCluster<StateMachine> cluster;

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(Class<?> leader, Class<?> sender) {
        releases.addAll(List.of(leader, sender));
        cluster = InMemoryCluster.simulate(
                1,
                2,
                () -> new ObservedStateMachine(
                        GroupId.of("g"), new Orders<>(releases.remove(0)), () -> ObservationRegistry.NOOP));
    }

    @SuppressWarnings("unchecked")
    private void submit(Object command) throws Exception {
        byte[] json = JacksonCodec.of((Class<Object>) command.getClass()).encode(command);
        cluster.log("node-2")
                .submit(CommandEnvelope.seal(Map.of("traceparent", "1"), json))
                .get(30, SECONDS);
    }

    private static List<Object> applied(StateMachine machine) {
        return List.copyOf(((Orders<?>) machine.unwrap()).applied);
    }

    private static DiscountedCart cart(int discount) {
        return new DiscountedCart(
                Map.of("gifts", List.of(new Discounted(1, 0, null), new Discounted(2, discount, null))));
    }

    /** The new fields change the hashes, so each release has its own order. */
    private static DiscountedSet set(int discount) {
        return new DiscountedSet(new Random(1)
                .ints(40, 0, 10_000)
                .mapToObj(price -> new Discounted(price, discount, null))
                .collect(Collectors.toSet()));
    }

    static Stream<Arguments> changes() {
        Discounted usual = new Discounted(100, 0, null);
        return Stream.of(
                Arguments.of(Plain.class, usual, new Discounted(100, 30, null), "discount"),
                Arguments.of(Indifferent.class, usual, new Discounted(100, 0, ""), "code"),
                Arguments.of(Flat.class, usual, new Discounted(100, 30, null), "discount"),
                Arguments.of(PlainCart.class, cart(0), cart(30), "discount"),
                Arguments.of(PlainSet.class, set(0), set(30), "discount"),
                Arguments.of(Plain.class, Split.into(1), Split.into(0), "parts"));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void shouldRefuseAFieldUnlessTheSenderReadsTheSameWithoutIt(Class<?> old, Object usual, Object other, String field)
            throws Exception {
        start(old, usual.getClass());

        assertThatThrownBy(() -> submit(other))
                .cause()
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContainingAll("was not applied", "release " + old.getSimpleName(), field);
        submit(usual);
        assertThat(cluster.read("node-1", NewFieldsTest::applied)).hasSize(1);

        cluster.stop("node-1");
        releases.add(usual.getClass());
        cluster.restart("node-1");
        cluster.awaitInSync();
        submit(other);
        assertThat(cluster.awaitSame(NewFieldsTest::applied)).containsExactly(usual, other);
    }

    @Test
    void shouldRefuseAFieldWithoutWhichTheSenderCannotReadTheCommand() {
        start(Plain.class, Required.class);

        assertThatThrownBy(() -> submit(new Required(1, "EUR"))).hasMessageContaining("[currency]");
    }

    static Stream<Arguments> understood() {
        return Stream.of(
                Arguments.of(new Discounted(100, 0, null), new Plain(100)),
                Arguments.of(new Renamed(100), new Plain(100)),
                Arguments.of(new WithoutDiscount(100), new Discounted(100, 30, "x")));
    }

    @ParameterizedTest
    @MethodSource("understood")
    void shouldAcceptAnOldCommandAfterAFieldIsAddedRenamedOrRemovedByName(Object read, Object sent) throws Exception {
        start(read.getClass(), sent.getClass());

        submit(sent);

        assertThat(cluster.read("node-1", NewFieldsTest::applied)).containsExactly(read);
    }

    @Test
    void shouldReplayTheCommandsWithAFieldThatAReleaseHasRemoved() throws Exception {
        start(Discounted.class, Discounted.class);
        submit(new Discounted(100, 30, "x"));

        for (String node : List.of("node-1", "node-2")) {
            cluster.stop(node);
            releases.add(Plain.class);
            cluster.restart(node);
            cluster.awaitInSync();
            submit(new Discounted(1, 0, null));
        }
        cluster.log("node-1").submit("{\"price\":2,\"x\":1}".getBytes(UTF_8)).get(30, SECONDS);

        assertThat(cluster.awaitSame(NewFieldsTest::applied))
                .containsExactly(new Plain(100), new Plain(1), new Plain(1), new Plain(2));
    }
}
