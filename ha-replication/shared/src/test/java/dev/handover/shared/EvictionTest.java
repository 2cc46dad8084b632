package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.internal.Environment;
import dev.handover.replication.Command;
import dev.handover.replication.StateSnapshot;
import dev.handover.shared.Request.CacheSize;
import dev.handover.shared.Request.Condition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which entries the state machine evicts. */
class EvictionTest {
    private static final String CACHE = Caches.PREFIX + "c";
    private static final String OTHER = Caches.PREFIX + "d";
    /** Size of an entry of a cache with a key of one letter, and of one of a map. */
    private static final long ENTRY = 1000;

    private final SharedMachine machine = machine(1);
    private long index;
    private long millis = 1000;

    private static SharedMachine machine(long hashSeed) {
        Environment environment = (Environment) Proxy.newProxyInstance(
                Environment.class.getClassLoader(),
                new Class<?>[] {Environment.class},
                (proxy, method, arguments) -> method.getName().equals("shared")
                        ? new KeyHash(hashSeed)
                        : method.invoke(Environment.SYSTEM, arguments));
        return new SharedMachine(environment, attached -> {});
    }

    private byte[] apply(Request request) {
        return machine.apply(new Command(++index, 1, millis, request.toBytes()));
    }

    private static Request.Set set(String map, String key, long bytes, long liveMillis) {
        long overhead = SharedContent.size(key, new byte[0]) + (Caches.isCache(map) ? Caches.ORDER_BYTES : 0);
        return new Request.Set(map, key, Condition.NONE, 0, liveMillis, new byte[(int) (bytes - overhead)]);
    }

    private static Request sized(String cache, long maxBytes, Request change) {
        return new Request.Cached(List.of(new CacheSize(cache, maxBytes)), change);
    }

    private void put(String cache, int entries, String keys) {
        keys.chars()
                .forEach(key -> apply(sized(cache, entries * ENTRY, set(cache, Character.toString(key), ENTRY, 0))));
    }

    private String keys(String map) {
        TreeSet<String> keys = new TreeSet<>();
        machine.content().map(map).forEach((key, entry) -> keys.add(key));
        return String.join("", keys);
    }

    @Test
    void shouldEvictExpiredEntriesAndThenTheOldestWrite() {
        put(CACHE, 4, "bac");
        apply(sized(CACHE, 4 * ENTRY, set(CACHE, "t", ENTRY, 50)));
        put(CACHE, 4, "bd");
        assertThat(keys(CACHE)).as("b was written again, and t still lives").isEqualTo("bcdt");

        millis += 50;
        put(CACHE, 4, "e");
        assertThat(keys(CACHE)).isEqualTo("bcde");
    }

    @Test
    void shouldEvictAValueThatIsTooLargeInsteadOfAllOthers() {
        put(CACHE, 3, "abc");
        apply(sized(CACHE, 3 * ENTRY, set(CACHE, "b", 3 * ENTRY + 1, 0)));
        assertThat(keys(CACHE)).as("also the older value is gone").isEqualTo("ac");

        apply(new Request.Room("node", 2 * ENTRY));
        apply(sized(CACHE, 3 * ENTRY, set(CACHE, "d", 2 * ENTRY + 1, 0)));
        assertThat(keys(CACHE)).isEqualTo("ac");
    }

    @Test
    void shouldApplyTheSizeOfEachWriter() {
        put(CACHE, 5, "abcde");
        put(CACHE, 2, "f");
        assertThat(keys(CACHE)).isEqualTo("ef");
        put(CACHE, 5, "gh");
        assertThat(keys(CACHE)).isEqualTo("efgh");
    }

    @Test
    void shouldGiveAllItsRoomToMapsBeginningWithTheLargestCache() {
        apply(new Request.Room("node", 6 * ENTRY));
        put(OTHER, 9, "xy");
        put(CACHE, 9, "abcde");
        assertThat(keys(CACHE) + keys(OTHER)).isEqualTo("bcdexy");

        List<String> left = new ArrayList<>();
        for (char key = '1'; key <= '6'; key++) {
            assertThat(apply(set("c", String.valueOf(key), ENTRY, 0))[0]).isEqualTo(Answers.STORED);
            left.add(keys(CACHE) + keys(OTHER));
        }
        assertThat(left).containsExactly("cdexy", "dexy", "exy", "ey", "y", "");
        assertThat(apply(set("c", "7", ENTRY, 0))[0]).isEqualTo(Answers.FULL);

        assertThat(apply(sized(CACHE, ENTRY, set(CACHE, "1", ENTRY, 0)))[0]).isEqualTo(Answers.STORED);
        assertThat(keys(CACHE)).isEmpty();
        apply(new Request.Room("smaller", ENTRY));
        assertThat(keys("c")).as("the map with the name of the cache").isEqualTo("123456");
    }

    @Test
    void shouldSpreadALargeEvictionOverSeveralCommands() {
        List<Batch.Change> puts = IntStream.range(0, 2500)
                .<Batch.Change>mapToObj(i -> new Batch.Put(CACHE, "k" + i, 0, new byte[1]))
                .toList();
        Request all = new Request.Atomic(new Batch(List.of(), puts));
        apply(sized(CACHE, ENTRY, all));
        assertThat(machine.content().caches().bytes())
                .as("a command evicts as much as it adds")
                .isBetween(1L, ENTRY);

        apply(sized(CACHE, Long.MAX_VALUE, all));
        apply(new Request.Room("node", 0));
        assertThat(machine.content().map(CACHE).size()).isEqualTo(2500 - Eviction.MAX_EXTRA);
        assertThat(machine.evictionIsBehind()).isTrue();
        apply(new Request.Expire(List.of()));
        apply(new Request.Expire(List.of()));
        assertThat(machine.content().maps().size()).isZero();
        assertThat(machine.evictionIsBehind()).isFalse();
    }

    @Test
    @Tag(Repetitions.TAG)
    void shouldEvictTheSameWithAnotherHashFunctionAndAfterSnapshots() throws IOException {
        Random random = new Random(Repetitions.seed());
        SharedMachine other = machine(2);
        for (int i = 0; i < Repetitions.of(3000, 300_000); i++) {
            millis += random.nextInt(3);
            Request request = randomRequest(random);
            byte[] answer = apply(request);
            if (random.nextInt(50) == 0) {
                other = random.nextBoolean() ? other : machine(random.nextLong());
                ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
                ((StateSnapshot.Handle) machine.snapshot()).write(snapshot);
                other.restore(new ByteArrayInputStream(snapshot.toByteArray()));
            } else {
                assertThat(other.apply(new Command(index, 1, millis, request.toBytes())))
                        .isEqualTo(answer);
            }
            SharedContent content = machine.content();
            assertThat(summary(other.content())).isEqualTo(summary(content));
            assertThat(content.caches().bytes()).isLessThanOrEqualTo(content.cacheRoom());
            if (request instanceof Request.Cached cached) {
                assertThat(bytes(content, cached.sizes().get(0).cache()))
                        .isLessThanOrEqualTo(cached.sizes().get(0).bytes());
            }
            assertThat(content.caches().bytes()).isEqualTo(bytes(content, CACHE) + bytes(content, OTHER));
            assertThat(content.bytes()).isEqualTo(bytes(content, "m"));
        }
    }

    private static long bytes(SharedContent content, String map) {
        SharedContent.Table table = content.maps().get(map);
        return table == null ? 0 : table.bytes();
    }

    private static Map<String, Long> summary(SharedContent content) {
        Map<String, Long> all = new TreeMap<>(Map.of("room", content.cacheRoom()));
        content.maps().forEach((name, table) -> table.entries()
                .forEach((key, entry) -> all.put(name + "/" + key, entry.version())));
        return all;
    }

    private static Request randomRequest(Random random) {
        String cache = random.nextBoolean() ? CACHE : OTHER;
        String key = "k" + random.nextInt(60);
        long maxBytes = ENTRY * (2 + random.nextInt(30));
        int kind = random.nextInt(100);
        if (kind < 50) {
            return sized(cache, maxBytes, set(cache, key, ENTRY * (1 + random.nextInt(3)), random.nextInt(3) * 10L));
        } else if (kind < 70) { // many entries with one version, one end and one size
            List<Batch.Change> puts = new ArrayList<>();
            long liveMillis = random.nextInt(2) * 10L;
            random.ints(8, 10, 60).forEach(i -> puts.add(new Batch.Put(cache, "k" + i, liveMillis, new byte[100])));
            return sized(cache, maxBytes, new Request.Atomic(new Batch(List.of(), puts)));
        } else if (kind < 80) {
            return set("m", key, ENTRY, 0);
        } else if (kind < 88) {
            return new Request.Set(cache, key, Condition.NONE, 0, 0, null);
        } else if (kind < 91) {
            return new Request.Atomic(new Batch(List.of(), List.of(new Batch.Clear(kind == 88 ? cache : "m"))));
        }
        return kind < 97
                ? new Request.Room("node", ENTRY * random.nextInt(60))
                : new Request.Sharers("node", 1 + random.nextInt(2));
    }
}
