package dev.handover.spring.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.NodeId;
import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.shared.SharedState;
import dev.handover.spring.internal.serialization.FilteredSerialization;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.cache.Cache;
import org.springframework.cache.concurrent.ConcurrentMapCache;

/** Random calls on two JVMs never find another value than Spring's own cache has. */
@Tag(Tier.SYSTEM)
@Tag(Repetitions.TAG)
class TwoProcessesTest {
    private static final List<String> CALLS = List.of("get", "get", "get", "load", "put", "put", "evict");

    /** One instance, which answers lines such as {@code put STYLE A B VALUE}. */
    static final class Instance implements AutoCloseable {
        private final HaNode node;
        private final SharedState shared;
        private final Cache cache;

        Instance(String name, int port, int voter, Path directory) {
            node = HaNode.builder(NodeId.of(name))
                    .dataDirectory(directory.resolve(name))
                    .voters("a=127.0.0.1:" + voter)
                    .transport(NettyTransport.builder("127.0.0.1", port).build())
                    .commandTimeout(Duration.ofSeconds(60))
                    .start();
            shared = SharedState.join(node);
            cache = new SharedCacheManager(
                            shared, new FilteredSerialization(getClass().getClassLoader(), List.of()))
                    .getCache("c");
        }

        String answer(String line) {
            shared.transaction().get(shared.map("any"), "any"); // brings the whole copy up to date, not only a key
            String answer = call(cache, line);
            Await.until("the fill is stored", ((SharedCache) cache)::isIdle); // or the two processes would race
            return answer;
        }

        @Override
        public void close() {
            node.close();
        }

        public static void main(String[] words) {
            try (Instance own = new Instance("b", FreePort.next(), Integer.parseInt(words[0]), Path.of(words[1]))) {
                new BufferedReader(new InputStreamReader(System.in, UTF_8))
                        .lines()
                        .forEach(line -> System.out.println("=" + own.answer(line)));
            }
        }
    }

    private static String call(Cache cache, String line) {
        String[] words = line.split(" ", -1);
        Object key = KeyStyles.ALL
                .get(Integer.parseInt(words[1]))
                .apply(Integer.valueOf(words[2]), Integer.valueOf(words[3]));
        switch (words[0]) {
            case "put" -> cache.put(key, words[4]);
            case "evict" -> cache.evict(key);
            case "load" -> {
                return cache.get(key, () -> words[4]);
            }
            default -> {
                return Objects.toString(cache.get(key, String.class), "");
            }
        }
        return "";
    }

    private static String ask(Child child, String line) {
        child.writeLine(line);
        return child.nextLine("an answer", text -> text.startsWith("=")).substring(1);
    }

    @Test
    void shouldNeverReturnTheValueOfAnotherKeyOrAnEvictedOne(@TempDir Path directory) {
        long seed = Repetitions.seed();
        Random random = new Random(seed);
        Cache model = new ConcurrentMapCache("c");
        Set<Integer> stylesWithHits = new HashSet<>();
        int port = FreePort.next();
        try (Instance own = new Instance("a", port, port, directory);
                Child child = Program.java(Instance.class)
                        .with(String.valueOf(port), directory.toString())
                        .start()) {
            for (int step = 0; step < Repetitions.of(1000, 20_000); step++) {
                String name = CALLS.get(random.nextInt(CALLS.size()));
                int style = random.nextInt(KeyStyles.ALL.size());
                String rest = " " + style + " " + random.nextInt(2) + " " + random.nextInt(2) + " v" + step;
                String found = random.nextBoolean() ? own.answer(name + rest) : ask(child, name + rest);
                if (found.isEmpty()) {
                    call(model, name + rest);
                } else if (found.equals("v" + step)) {
                    call(model, (style < KeyStyles.STORABLE.size() ? "put" : "load") + rest);
                } else {
                    assertThat(found)
                            .as("%s%s with -Dseed=%d", name, rest, seed)
                            .isEqualTo(call(model, "get" + rest));
                    stylesWithHits.add(style);
                }
            }
        }
        assertThat(stylesWithHits)
                .containsAll(
                        IntStream.range(0, KeyStyles.STORABLE.size()).boxed().toList());
    }
}
