package dev.handover.spring.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.handover.replication.StateMachine;
import dev.handover.replication.typed.Codec;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.shared.SharedTransaction;
import dev.handover.testkit.InMemoryCluster;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

/** An older release changes a value, and keeps the fields that only a newer one knows. */
class KeptFieldsTest {
    record Count(int n) {}

    record Flagged(int n, boolean blocked) {}

    /** JSON is written with single quotes here. */
    private static <T> String changed(Class<T> type, String json, UnaryOperator<T> change) {
        return new String(changed(type, json.replace('\'', '"').getBytes(UTF_8), change), UTF_8).replace('"', '\'');
    }

    private static <T> byte[] changed(Class<T> type, byte[] stored, UnaryOperator<T> change) {
        JacksonCodec<T> codec = JacksonCodec.of(type);
        Codec.Revision<T> revision = codec.revise(stored, null);
        T next = change.apply(revision.value());
        return revision.encoder() == null
                ? codec.encode(next)
                : revision.encoder().apply(next);
    }

    @Test
    void shouldKeepFieldsInEveryCallThatReadsAndWritesAValue() {
        try (InMemoryCluster<StateMachine> cluster = InMemoryCluster.start(1, SharedState::stateMachine)) {
            SharedState shared = SharedState.of(cluster.log("node-1"), cluster.stateMachine("node-1"));
            SharedMap<String, Flagged> newer = shared.map("m", JacksonCodec.of(Flagged.class));
            SharedMap<String, Count> older = shared.map("m", JacksonCodec.of(Count.class));
            Count one = new Count(1);
            Count two = new Count(2);
            Map<String, Runnable> calls = new LinkedHashMap<>();
            calls.put("compute", () -> older.compute("k", old -> two));
            calls.put("replace", () -> older.replace("k", one, two));
            calls.put("merge", () -> older.asMap().merge("k", one, (a, b) -> two));
            calls.put("computeIfPresent", () -> older.asMap().computeIfPresent("k", (key, old) -> two));
            calls.put("replaceAll", () -> older.asMap().replaceAll((key, old) -> two));
            calls.put(
                    "async compute",
                    () -> older.async().compute("k", old -> two).join());
            calls.put(
                    "async replace", () -> older.async().replace("k", one, two).join());
            calls.put("ifEquals", () -> shared.transaction()
                    .ifEquals(older, "k", one)
                    .put(older, "k", two)
                    .commit());
            calls.put("commitAsync", () -> shared.transaction()
                    .put(older, "k", two)
                    .ifEquals(older, "k", one)
                    .commitAsync()
                    .join());
            calls.put("get", () -> {
                SharedTransaction transaction = shared.transaction();
                transaction
                        .put(older, "k", new Count(transaction.get(older, "k").n() + 1))
                        .commit();
            });
            calls.forEach((name, call) -> {
                newer.put("k", new Flagged(1, true));
                call.run();
                assertThat(newer.get("k")).as(name).isEqualTo(new Flagged(2, true));
            });

            shared.transaction()
                    .ifEquals(older, "k", two)
                    .put(newer, "k", new Flagged(3, false))
                    .commit();
            assertThat(newer.get("k")).as("a put with another codec").isEqualTo(new Flagged(3, false));
            newer.put("k", new Flagged(1, true));
            older.put("k", two);
            assertThat(newer.get("k")).as("a put replaces everything").isEqualTo(new Flagged(2, false));
        }
    }

    private static void withShared(Consumer<SharedState> test) {
        try (InMemoryCluster<StateMachine> cluster = InMemoryCluster.start(1, SharedState::stateMachine)) {
            test.accept(SharedState.of(cluster.log("node-1"), cluster.stateMachine("node-1")));
        }
    }

    @Test
    void shouldNotReviveTheFieldsOfARemovedEntry() {
        withShared(shared -> {
            SharedMap<String, Flagged> newer = shared.map("m", JacksonCodec.of(Flagged.class));
            SharedMap<String, Count> older = shared.map("m", JacksonCodec.of(Count.class));
            List<Consumer<SharedTransaction>> reads =
                    List.of(tx -> tx.get(older, "k"), tx -> tx.ifEquals(older, "k", new Count(1)));
            for (Consumer<SharedTransaction> read : reads) {
                newer.put("k", new Flagged(1, true));
                SharedTransaction transaction = shared.transaction();
                read.accept(transaction);
                transaction.remove(older, "k").put(older, "k", new Count(2)).commit();
                assertThat(newer.get("k")).isEqualTo(new Flagged(2, false));
            }
        });
    }

    record FlaggedPair(Flagged a, Flagged b) {}

    @Test
    void shouldFollowTheObjectsOfAnExpectedValue() {
        withShared(shared -> {
            SharedMap<String, FlaggedPair> newer = shared.map("m", JacksonCodec.of(FlaggedPair.class));
            SharedMap<String, Pair> older = shared.map("m", JacksonCodec.of(Pair.class));
            List<BiConsumer<Pair, Pair>> calls =
                    List.of((old, next) -> older.replace("k", old, next), (old, next) -> shared.transaction()
                            .ifEquals(older, "k", old)
                            .put(older, "k", next)
                            .commit());
            for (BiConsumer<Pair, Pair> call : calls) {
                newer.put("k", new FlaggedPair(new Flagged(1, true), new Flagged(2, false)));
                Pair old = older.get("k");
                call.accept(old, new Pair(old.b(), old.a()));
                assertThat(newer.get("k")).isEqualTo(new FlaggedPair(new Flagged(2, false), new Flagged(1, true)));

                call.accept(older.get("k"), new Pair(new Count(1), new Count(1)));
                Count both = new Count(1);
                call.accept(new Pair(both, both), new Pair(both, new Count(3)));
                assertThat(newer.get("k"))
                        .as("new objects, and one that is in two places, continue what was in their place")
                        .isEqualTo(new FlaggedPair(new Flagged(1, false), new Flagged(3, true)));
            }
        });
    }

    @Test
    void shouldWriteAValueAsItWasAtThePut() {
        withShared(shared -> {
            SharedMap<String, Flagged> newer = shared.map("m", JacksonCodec.of(Flagged.class));
            SharedMap<String, Item> older = shared.map("m", JacksonCodec.of(Item.class));
            newer.put("k", new Flagged(1, true));
            Item item = new Item();
            SharedTransaction transaction =
                    shared.transaction().ifEquals(older, "k", older.get("k")).put(older, "k", item);
            item.n = 9;
            transaction.commit();
            assertThat(newer.get("k")).isEqualTo(new Flagged(0, true));
        });
    }

    record Titled(String title) {}

    record Named(@JsonAlias("title") String name) {}

    static final class NamedBean {
        @JsonAlias("title")
        public String name = "";
    }

    @Test
    void shouldLetAWrittenFieldWinOverItsKeptNewName() {
        byte[] bytes = changed(Titled.class, "{\"name\":\"A\"}".getBytes(UTF_8), old -> new Titled("B"));
        assertThat(JacksonCodec.of(NamedBean.class).decode(bytes).name).isEqualTo("B");
        assertThat(JacksonCodec.of(Named.class).decode(bytes).name()).isEqualTo("B");
    }

    @Test
    void shouldKeepTheContentOfAFieldExactly() {
        String fields = "'a':1.50,'b':123456789012345678901234567890.1234567890,'c':null,'d':{'e':[1E+3,'x']}";
        assertThat(changed(Count.class, "{" + fields + ",'n':1}", old -> new Count(2)))
                .isEqualTo("{" + fields + ",'n':2}");
    }

    record Computed(int n) {
        public int getTwice() {
            return 2 * n;
        }
    }

    @Test
    void shouldDoNothingMoreWithoutUnknownFields() {
        JacksonCodec<Computed> codec = JacksonCodec.of(Computed.class);
        codec.revise("{\"n\":1,\"new\":1}".getBytes(UTF_8), null);
        assertThat(codec.revise(codec.encode(new Computed(1)), null).encoder()).isNull();
    }

    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    @JsonIgnoreProperties("removed")
    record Sparse(@JsonAlias("title") String name, int level, @JsonAlias("inner") Count count) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Indifferent(int n) {}

    @Test
    void shouldNotBringBackWhatThisReleaseKnowsOrIgnores() {
        String stored = "{'title':'t','level':3,'removed':1,'inner':{'n':1,'level':7},'x':1}";
        assertThat(changed(Sparse.class, stored, old -> new Sparse(null, 0, new Count(2))))
                .isEqualTo("{'x':1,'count':{'level':7,'n':2}}");
        assertThat(changed(Sparse.class, stored, old -> new Sparse(null, 0, null)))
                .isEqualTo("{'x':1}");
        assertThat(changed(Indifferent.class, "{'n':1,'x':1}", old -> old)).isEqualTo("{'x':1,'n':1}");
    }

    record Pair(Count a, Count b) {}

    record Nested(Map<String, Count> map, List<Count> list) {}

    @Test
    void shouldFollowNestedObjectsWhoseIdentityIsCertain() {
        String pair = "{'a':{'n':1,'x':1},'b':{'n':2,'x':2}}";
        assertThat(changed(Pair.class, pair, old -> new Pair(old.b(), old.a())))
                .isEqualTo("{'a':{'x':2,'n':2},'b':{'x':1,'n':1}}");
        assertThat(changed(Pair.class, pair, old -> new Pair(null, old.a()))).isEqualTo("{'a':null,'b':{'x':1,'n':1}}");
        assertRefused(Pair.class, pair, old -> new Pair(new Count(3), old.a()));
        String nested = "{'map':{'k/~':{'n':1,'x':1},'l':{'n':1,'x':2}},"
                + "'list':[{'n':1,'x':3},{'n':2,'x':4},{'n':3,'x':5},{'n':3,'x':6}]}";
        Nested copies = new Nested(Map.of("k/~", new Count(5)), List.of(new Count(2), new Count(1)));
        assertThat(changed(Nested.class, nested, old -> copies))
                .isEqualTo("{'map':{'k/~':{'x':1,'n':5}},'list':[{'x':4,'n':2},{'x':3,'n':1}]}");
        assertRefused(Nested.class, nested, old -> new Nested(old.map(), List.of(new Count(3))));
        assertRefused(Nested.class, nested, old -> new Nested(Map.of("m", new Count(1)), old.list()));
    }

    private static <T> void assertRefused(Class<T> type, String json, UnaryOperator<T> change) {
        assertThatThrownBy(() -> changed(type, json, change))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("[x]", "@JsonIgnoreProperties");
    }

    record Counts(List<Count> items) {}

    record NewItems(List<NewItem> items) {}

    @Test
    void shouldKeepTheFieldOfEachElementOrChangeNothing() {
        withShared(shared -> {
            SharedMap<String, NewItems> newer = shared.map("m", JacksonCodec.of(NewItems.class));
            SharedMap<String, Counts> older = shared.map("m", JacksonCodec.of(Counts.class));
            for (int seed = 0; seed < 100; seed++) {
                Random random = new Random(seed);
                List<NewItem> stored = IntStream.rangeClosed(1, 3)
                        .mapToObj(id -> new NewItem(random.nextInt(3), id))
                        .toList();
                newer.put("k", new NewItems(stored));
                int index = random.nextInt(3);
                int step = seed % 3;
                List<NewItem> wanted = new ArrayList<>(stored);
                edit(wanted, step, index, new NewItem(9, 0));
                UnaryOperator<Counts> change = old -> {
                    List<Count> items = new ArrayList<>(old.items());
                    edit(items, step, index, new Count(9));
                    return new Counts(items);
                };
                Counts expected = older.get("k");
                Runnable call = random.nextBoolean()
                        ? () -> older.compute("k", change)
                        : () -> older.replace("k", expected, change.apply(expected));
                if (step == 0) {
                    assertThatThrownBy(call::run).hasMessageContainingAll("nothing has changed", "[id]");
                } else {
                    call.run();
                }
                assertThat(newer.get("k").items()).as("seed " + seed).isEqualTo(step == 0 ? stored : wanted);
            }
        });
    }

    private static <T> void edit(List<T> items, int step, int index, T other) {
        switch (step) {
            case 0 -> items.set(index, other);
            case 1 -> items.add(index, other);
            default -> items.remove(index);
        }
    }

    record Flat(int level, @JsonUnwrapped Count count) {}

    @JsonDeserialize(using = Custom.Reader.class)
    record Custom(int n) {
        static final class Reader extends ValueDeserializer<Custom> {
            @Override
            public Custom deserialize(JsonParser parser, DeserializationContext context) {
                JsonNode json = context.readTree(parser);
                return new Custom(json.path("n").asInt(0) + json.path("former").asInt(0));
            }
        }
    }

    record Holder(Custom custom, @JsonIgnoreProperties("removed") Count count, @JsonIgnore String secret) {}

    @Test
    void shouldRefuseToEraseAFieldThatJacksonDoesNotReport() {
        assertRefused(Flat.class, "{'level':1,'n':1,'x':1}", old -> old);
        assertRefused(Custom.class, "{'n':1,'x':0}", old -> old);
        assertRefused(Holder.class, "{'custom':{'n':1,'x':1},'count':{'n':1,'x':1}}", old -> old);

        assertThat(changed(Flat.class, "{'n':1,'level':2}", old -> old)).isEqualTo("{'level':2,'n':1}");
        assertThat(changed(Custom.class, "{'former':0}", old -> old)).isEqualTo("{'n':0}");
        assertThat(changed(Holder.class, "{'count':{'n':1,'removed':{'a':1}},'secret':'s','y':1}", old -> old))
                .isEqualTo("{'y':1,'custom':null,'count':{'n':1}}");
    }

    record Labelled(String label) {
        public int getLength() {
            return label.length();
        }
    }

    @Test
    void shouldCompleteAnOldValueThatCannotBeWrittenAsItIs() {
        assertThat(changed(Labelled.class, "{}", old -> new Labelled("a"))).isEqualTo("{'label':'a','length':1}");
        assertRefused(Labelled.class, "{'x':1}", old -> new Labelled("a"));
    }

    static final class Item {
        public int n;
    }

    record Basket(List<Item> items, Set<Count> counts) {}

    record NewItem(int n, int id) {}

    record NewBasket(List<NewItem> items, Set<NewItem> counts) {}

    @Test
    void shouldKeepTheFieldsOfElementsThatAreMovedOrModified() {
        JacksonCodec<NewBasket> newer = JacksonCodec.of(NewBasket.class);
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            List<NewItem> items = new ArrayList<>(IntStream.range(0, 6)
                    .mapToObj(id -> new NewItem(random.nextInt(3), id))
                    .toList());
            Set<NewItem> counts = new HashSet<>(IntStream.range(0, 6)
                    .mapToObj(n -> new NewItem(n, random.nextInt()))
                    .toList());
            long order = random.nextLong();
            byte[] bytes = changed(Basket.class, newer.encode(new NewBasket(items, counts)), old -> {
                Collections.shuffle(old.items(), new Random(order));
                old.items().remove(0);
                old.items().get(0).n = 7;
                return old;
            });
            Collections.shuffle(items, new Random(order));
            items.remove(0);
            items.set(0, new NewItem(7, items.get(0).id()));
            assertThat(newer.decode(bytes)).as("seed " + seed).isEqualTo(new NewBasket(items, counts));
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    sealed interface State {}

    @JsonTypeName("open")
    record Open(int n) implements State {}

    @JsonTypeName("paid")
    record Paid(int n) implements State {}

    record Wrapped(@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT) State state) {}

    @Test
    void shouldRefuseAnotherTypeForAnObjectWithUnknownFields() {
        String open = "{'x':1,'@type':'open','n':1}";
        assertThat(changed(State.class, open, old -> new Open(2))).isEqualTo("{'x':1,'@type':'open','n':2}");
        assertRefused(State.class, open, old -> new Paid(2));
        String wrapped = "{'state':{'open':{'n':1,'x':1}},'y':1}";
        assertThat(changed(Wrapped.class, wrapped, old -> new Wrapped(new Open(2))))
                .isEqualTo("{'y':1,'state':{'open':{'x':1,'n':2}}}");
        assertRefused(Wrapped.class, wrapped, old -> new Wrapped(new Paid(2)));
    }

    @JsonDeserialize(builder = Built.Builder.class)
    record Built(int n) {
        static final class Builder {
            private int n;

            public Builder withN(int value) {
                n = value;
                return this;
            }

            public Built build() {
                return new Built(n);
            }
        }
    }

    @Test
    void shouldKeepTheFieldsOfAClassWithABuilder() {
        assertThat(changed(Built.class, "{'n':1,'x':1}", old -> new Built(2))).isEqualTo("{'x':1,'n':2}");
    }

    record Timed(int n, ZonedDateTime at) {}

    @Test
    void shouldKeepTheFormatThatAnUnknownFieldNeeds() {
        ZonedDateTime tokyo = ZonedDateTime.parse("2031-03-01T05:00+09:00[Asia/Tokyo]");
        JacksonCodec<Timed> newer = JacksonCodec.of(Timed.class);
        assertThat(newer.decode(changed(Count.class, newer.encode(new Timed(1, tokyo)), old -> new Count(2))))
                .isEqualTo(new Timed(2, tokyo));
    }
}
