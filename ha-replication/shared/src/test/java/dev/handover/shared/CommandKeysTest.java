package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.replication.internal.OwnCopy;
import dev.handover.shared.Request.Condition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A reader and the commands of its key arrive at the same hash. */
class CommandKeysTest {
    private static int keyOf(Request request) {
        assertThat(keysOf(request)).hasSize(1);
        return keysOf(request).get(0);
    }

    private static List<Integer> keysOf(byte[] command, int offset, int length) {
        List<Integer> keys = new ArrayList<>();
        CommandKeys.ofCommand(command, offset, length, keys::add);
        return keys;
    }

    private static List<Integer> keysOf(Request request) {
        byte[] command = request.toBytes();
        byte[] shared = new byte[command.length + 7];
        System.arraycopy(command, 0, shared, 3, command.length);
        return keysOf(shared, 3, command.length);
    }

    private static Request.Set set(String map, String key) {
        return new Request.Set(map, key, Condition.NONE, 0, 0, new byte[] {1});
    }

    @Test
    void shouldFindTheEntryOrCounterWhateverItsCharacters() {
        for (String text :
                List.of("", "k", "\0", "\u00e4\u07ff", "\u0800\u20ac\uffff", "\ud83d\ude00", "x".repeat(40_000))) {
            int entry = CommandKeys.ofEntry("m" + text, text);
            assertThat(keyOf(set("m" + text, text))).isEqualTo(entry).isNotNegative();
            assertThat(keyOf(new Request.Cached(List.of(new Request.CacheSize("c", 9)), set("m" + text, text))))
                    .isEqualTo(entry);
            assertThat(keyOf(new Request.Add(text, 1))).isEqualTo(CommandKeys.ofCounter(text));
            assertThat(keyOf(new Request.Reset(text, 1))).isEqualTo(CommandKeys.ofCounter(text));
        }
    }

    @Test
    void shouldTakeOnlyTheClearingOfAMapForAChangeOfAll() {
        Request atomic = new Request.Atomic(new Batch(List.of(), List.of(new Batch.Clear("m"))));

        assertThat(keyOf(atomic)).isEqualTo(OwnCopy.ALL_KEYS);
        assertThat(keyOf(new Request.Cached(List.of(), atomic))).isEqualTo(OwnCopy.ALL_KEYS);
        assertThat(keyOf(new Request.Expire(List.of(new Request.Key("m", "k")))))
                .isEqualTo(CommandKeys.ofEntry("m", "k"));
        assertThat(keysOf(new Request.Alive(new UUID(1, 2)))).isEmpty();
    }

    @Test
    void shouldFindExactlyTheKeysOfATransaction() {
        Random random = new Random(Repetitions.seed());
        for (int i = 0; i < 2_000; i++) {
            List<Batch.Check> checks = new ArrayList<>();
            List<Batch.Change> changes = new ArrayList<>();
            List<Integer> expected = new ArrayList<>();
            for (int left = random.nextInt(8); left > 0; left--) {
                String map = text(random);
                String key = text(random);
                int kind = random.nextInt(5);
                switch (kind) {
                    case 0 -> checks.add(new Batch.Check(map, key, random.nextInt(9)));
                    case 1 -> changes.add(new Batch.Put(map, key, random.nextInt(9), new byte[random.nextInt(300)]));
                    case 2 -> changes.add(new Batch.Remove(map, key));
                    case 3 -> changes.add(new Batch.Add(key, random.nextLong()));
                    default -> changes.add(new Batch.Clear(Caches.PREFIX + map));
                }
                if (kind < 4) {
                    expected.add(kind == 3 ? CommandKeys.ofCounter(key) : CommandKeys.ofEntry(map, key));
                } else {
                    expected.add(CommandKeys.ofNamed(Caches.PREFIX + map, ""));
                }
            }

            assertThat(keysOf(new Request.Atomic(new Batch(checks, changes))))
                    .containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    private static String text(Random random) {
        StringBuilder text = new StringBuilder();
        for (int left = random.nextInt(20); left > 0; left--) {
            text.append((char) random.nextInt(1 << random.nextInt(17)));
        }
        return text.toString();
    }

    @Test
    void shouldThrowNothingForDamagedCommands() {
        Random random = new Random(Repetitions.seed());
        byte[] header = Arrays.copyOf(set("m", "k").toBytes(), 4);
        for (int i = 0; i < 20_000; i++) {
            byte[] command = Arrays.copyOf(header, 5 + random.nextInt(80));
            command[4] = (byte) random.nextInt(22);
            for (int at = 5; at < command.length; at++) {
                command[at] = (byte) (random.nextInt(4) == 0 ? random.nextInt(5) - 1 : 0);
            }

            assertThat(keysOf(command, 0, command.length)).allMatch(key -> key >= OwnCopy.ALL_KEYS);
        }
    }

    @Test
    void shouldTakeACommandThatEndsBeforeItsKeyForAChangeOfAll() {
        byte[] command = set("m", "k").toBytes();
        for (int length = 0; length < 11; length++) {
            assertThat(keysOf(Arrays.copyOf(command, length), 0, length)).containsExactly(OwnCopy.ALL_KEYS);
        }
    }
}
