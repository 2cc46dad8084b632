package dev.handover.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.CommandRejectedException;
import dev.handover.Tier;
import dev.handover.replication.Command;
import dev.handover.replication.InPlaceStateMachine;
import dev.handover.replication.Outbox;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.typed.Codec;
import dev.handover.replication.typed.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class StateMachineCheckTest {
    private static final List<byte[]> COMMANDS = commands("tea", "cup", "milk", "tea", "sugar", "", "title", "cup");

    private static List<byte[]> commands(String... words) {
        return List.of(words).stream().map(word -> word.getBytes(UTF_8)).toList();
    }

    /** Counts words, correctly; what is wrong with others is what they override. */
    static class Counts implements StateMachine {
        Map<String, Integer> counts = new HashMap<>();
        int total;

        @Override
        public byte[] apply(Command command) {
            String word = new String(command.payload(), UTF_8);
            if (word.isEmpty()) {
                throw new CommandRejectedException("an empty word");
            }
            total++;
            return answer(word, counts.merge(word, 1, Integer::sum), command).getBytes(UTF_8);
        }

        String answer(String word, int count, Command command) {
            return word + " " + count + " of " + total;
        }

        @Override
        public StateSnapshot snapshot() {
            Map<String, Integer> copy = new HashMap<>(counts);
            int copyOfTotal = total;
            return (StateSnapshot.Handle) out -> write(out, copy, copyOfTotal);
        }

        void write(OutputStream out, Map<String, Integer> state, int itsTotal) throws IOException {
            StringBuilder text = new StringBuilder().append(itsTotal);
            state.forEach(
                    (word, count) -> text.append('\n').append(word).append('=').append(count));
            out.write(text.toString().getBytes(UTF_8));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            counts.clear();
            read(in);
        }

        void read(InputStream in) throws IOException {
            String[] lines = new String(in.readAllBytes(), UTF_8).split("\n");
            total = Integer.parseInt(lines[0]);
            for (int i = 1; i < lines.length; i++) {
                String[] parts = lines[i].split("=");
                counts.put(parts[0], Integer.parseInt(parts[1]));
            }
        }
    }

    private static void shouldFind(StateMachineCheck.Factory<Counts> factory, String... parts) {
        assertThatThrownBy(() -> StateMachineCheck.of(factory).run(COMMANDS))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll(parts);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldPassACorrectStateMachineWhoseSnapshotsHaveNoOrder() {
        StateMachineCheck.of(Counts::new).run(COMMANDS);
        StateMachineCheck.of(Counts::new).comparing(counts -> counts.counts).run(COMMANDS);
    }

    static class Mails extends Counts {
        final Outbox mails = new Outbox();

        @Override
        public byte[] apply(Command command) {
            mails.add(mail(command).getBytes(UTF_8)); // a rejection takes it back
            return super.apply(command);
        }

        String mail(Command command) {
            return "mail " + total;
        }

        @Override
        public Outbox outbox() {
            return mails;
        }
    }

    static final class RandomMails extends Mails {
        @Override
        String mail(Command command) {
            return "mail " + UUID.randomUUID();
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldCompareWhatIsAddedToTheOutbox() {
        StateMachineCheck.of(Mails::new).run(COMMANDS);
        shouldFind(RandomMails::new, "command 1 of 8, 'tea',", "'tea 1 of 1', and in the outbox 'mail ");
        assertThatThrownBy(() ->
                        StateMachineCheck.ofUpgrade(Counts::new, Mails::new).run(COMMANDS))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("and in the outbox 'mail 0'");
    }

    static final class Clock extends Counts {
        @Override
        String answer(String word, int count, Command command) {
            return count + " at " + System.currentTimeMillis();
        }
    }

    static final class Seconds extends Counts {
        @Override
        String answer(String word, int count, Command command) {
            return count + " at " + System.currentTimeMillis() / 1000;
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldFindClocks() {
        shouldFind(Clock::new, "command 1 of 8, 'tea',", "'1 at ", "timestampMillis");
        assertThatThrownBy(() -> StateMachineCheck.of(Seconds::new).run(COMMANDS))
                .isInstanceOf(AssertionError.class)
                // The next second can begin during any command.
                .hasMessageFindingMatch("(?s)of 8,.*'(\\d) at (\\d+)'.*'\\1 at (?!\\2)\\d+'");
    }

    static final class RandomState extends Counts {
        @Override
        public byte[] apply(Command command) {
            byte[] answer = super.apply(command);
            if (total == 3) {
                counts.put(UUID.randomUUID().toString(), 0);
            }
            return answer;
        }
    }

    @Test
    void shouldFindTheFirstCommandAfterWhichStatesDiffer() {
        shouldFind(RandomState::new, "different states after command 3 of 8, 'milk',");
    }

    static final class SetOrder extends Counts {
        @Override
        String answer(String word, int count, Command command) {
            return String.join(",", Set.of("a", word + "!"));
        }
    }

    static final class IdentityOrder extends Counts {
        private record Item(Object identity, int number) {}

        private final Set<Item> items = new HashSet<>();

        @Override
        String answer(String word, int count, Command command) {
            items.add(new Item(new Object(), total));
            return items.stream().map(item -> item.number + "").toList().toString();
        }
    }

    static final class DefaultLocale extends Counts {
        @Override
        String answer(String word, int count, Command command) {
            return word.toUpperCase(Locale.getDefault());
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldFindOrdersOfHashesAndDefaultLocales() {
        shouldFind(SetOrder::new, "a copy in a new JVM answered command 1 of 8");
        shouldFind(IdentityOrder::new, "is not deterministic");
        shouldFind(DefaultLocale::new, "command 3 of 8, 'milk',", "'MILK'", "'MİLK'");
    }

    static final class StaticState extends Counts {
        private static int all;

        @Override
        String answer(String word, int count, Command command) {
            return String.valueOf(++all);
        }
    }

    @Test
    void shouldFindStaticState() {
        shouldFind(StaticState::new, "command 1 of 8, 'tea',", "'1'", "'2'", "static fields");
    }

    static final class IncompleteSnapshot extends Counts {
        @Override
        void write(OutputStream out, Map<String, Integer> state, int itsTotal) throws IOException {
            super.write(out, state, 0);
        }
    }

    static final class SharedMap extends Counts {
        @Override
        public StateSnapshot snapshot() {
            int copyOfTotal = total;
            return (StateSnapshot.Handle) out -> write(out, counts, copyOfTotal);
        }
    }

    static final class RestoresOnTop extends Counts {
        @Override
        public void restore(InputStream in) throws IOException {
            Map<String, Integer> old = counts;
            counts = new HashMap<>();
            read(in);
            old.forEach((word, count) -> counts.merge(word, count, Integer::sum));
        }
    }

    @Test
    void shouldFindSnapshotsThatLackOrShowTooMuch() {
        shouldFind(IncompleteSnapshot::new, "from a snapshot behind command 1", "'cup 1 of 2'", "'cup 1 of 1'");
        shouldFind(SharedMap::new, "from a snapshot behind command 1", "shares a collection");
        shouldFind(RestoresOnTop::new, "held an older state");
    }

    static final class ChangesAndRejects extends Counts {
        @Override
        public byte[] apply(Command command) {
            total++;
            if (command.payload().length == 0) {
                throw new CommandRejectedException("an empty word");
            }
            total--;
            return super.apply(command);
        }
    }

    static final class Throws extends Counts {
        @Override
        String answer(String word, int count, Command command) {
            return "" + word.charAt(4);
        }
    }

    @Test
    void shouldFindLateRejectionsAndExceptions() {
        shouldFind(ChangesAndRejects::new, "rejected command 6 of 8", "after it had changed its state");
        shouldFind(Throws::new, "StringIndexOutOfBounds", "command 1, 'tea'", "CommandRejectedException");
    }

    static final class KeepsTheBuffer implements InPlaceStateMachine {
        private final List<ByteBuffer> kept = new ArrayList<>();

        @Override
        public byte[] apply(long index, long epoch, long timestampMillis, ByteBuffer command) {
            kept.add(command);
            return new byte[0];
        }

        String words() {
            StringBuilder words = new StringBuilder();
            kept.forEach(word -> words.append(UTF_8.decode(word.duplicate())).append(' '));
            return words.toString();
        }

        @Override
        public StateSnapshot snapshot() {
            String words = words();
            return (StateSnapshot.Handle) out -> out.write(words.getBytes(UTF_8));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            kept.clear();
            for (String word : new String(in.readAllBytes(), UTF_8).split(" ")) {
                kept.add(ByteBuffer.wrap(word.getBytes(UTF_8)));
            }
        }
    }

    @Test
    void shouldOverwriteCommandsThatAreReadInPlace() {
        assertThatThrownBy(() -> StateMachineCheck.of(KeepsTheBuffer::new)
                        .comparing(machine -> {
                            if (machine.words().contains("?")) {
                                throw new IllegalStateException("the memory holds another command");
                            }
                            return machine.words();
                        })
                        .run(COMMANDS))
                .hasMessageContaining("the memory holds another command");
    }

    @Test
    void shouldCheckTwoReleases() {
        StateMachineCheck.ofUpgrade(Counts::new, Counts::new).run(COMMANDS);
        assertThatThrownBy(() -> StateMachineCheck.ofUpgrade(Counts::new, DefaultLocale::new)
                        .run(COMMANDS))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("The new release answers command 1 of 8", "DefaultLocale", "rolling upgrade");
    }

    @Test
    void shouldFindACodecThatLosesSomething() {
        Codec<String> codec = new Codec<>() {
            @Override
            public byte[] encode(String value) {
                return value.getBytes(UTF_8);
            }

            @Override
            public String decode(byte[] bytes) {
                return new String(bytes, UTF_8).trim();
            }
        };
        StateMachineCheck.of(Counts::new).inThisJvmOnly().run(codec, List.of("tea", "cup"));
        assertThatThrownBy(() -> StateMachineCheck.of(Counts::new).run(codec, List.of("tea", "cup ")))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("the codec loses something of cup ");
    }

    record Word(String text) {}

    static final class WordCodec implements Codec<Word> {
        @Override
        public byte[] encode(Word value) {
            return value.text().getBytes(UTF_8);
        }

        @Override
        public Word decode(byte[] bytes) {
            return new Word(new String(bytes, UTF_8));
        }
    }

    static final class TypedClock extends TypedStateMachine<Word, Word> {
        private static int all;

        TypedClock() {
            super(new WordCodec(), new WordCodec());
        }

        @Override
        public Word apply(Word command, Command entry) {
            return all++ == 0 ? null : command;
        }
    }

    @Test
    void shouldShowTypedCommandsAndResults() {
        assertThatThrownBy(() -> StateMachineCheck.of(TypedClock::new).run(new WordCodec(), List.of(new Word("tea"))))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("command 1 of 1, Word[text=tea],", "  one:   null", "  other: Word[text=tea]");
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldSayWhatANewJvmNeeds() {
        Object captured = new Object();
        assertThatThrownBy(() -> StateMachineCheck.of(() -> captured == null ? null : new Counts())
                        .run(COMMANDS))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("inThisJvmOnly()");
        assertThatThrownBy(() -> StateMachineCheck.of(Counts::new).run(List.of()))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
