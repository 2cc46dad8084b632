package dev.handover.shared;

import static dev.handover.shared.MapModel.ABSENT;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.handover.replication.Command;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.history.Linearizability;
import dev.handover.replication.history.Operation;
import dev.handover.replication.history.Verdict;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.simulator.SimService;
import dev.handover.shared.LockTable.Claim;
import dev.handover.shared.LockTable.LockState;
import dev.handover.shared.Request.Condition;
import dev.handover.shared.SharedContent.Entry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * The real {@link SharedMachine}, with its commands and snapshots, on the simulator's replicas. Each key of the
 * simulator is an entry of a map or a lock.
 */
final class SimulatedSharedState extends SimService {
    private static final int KEYS = 3;
    private static final int PROCESSES = 3;
    private static final long SEARCH_LIMIT = 300_000;

    /** A deliberate error. All replicas make it alike, so only the history can show it. */
    enum Defect {
        NONE,
        IGNORES_VERSIONS,
        READS_OLD_ENTRIES,
        GRANTS_HELD_LOCKS,
        READS_OLD_OWNERS,
        REPEATS_TOKENS
    }

    private final Defect defect;
    private final Map<Long, Request> commands = new HashMap<>();
    private final Set<Long> applied = new HashSet<>();
    /** Commands that have found a process silent, and taken its locks. */
    private final Set<Long> freeing = new HashSet<>();

    private final List<Object> answers = new ArrayList<>();
    private final Map<Object, Long> numbers = new HashMap<>();
    private final Map<Long, String> valuesByVersion = new HashMap<>();
    private final List<Sent> sent = new ArrayList<>();
    private final List<Operation<MapModel.Call, String>> entries = new ArrayList<>();
    private final List<Operation<LockQueueModel.Call, Claim>> locks = new ArrayList<>();
    private SplittableRandom random;
    private long seed;
    /** What some replica has had last. Commands are chosen by it, so that many of them change something. */
    private SharedContent recent;

    /** @param answer null if the outcome is unknown */
    private record Sent(String client, long command, byte[] answer, long invoked, long completed) {
        <I, O> Operation<I, O> as(I input, O output) {
            return new Operation<>(client, input, output, invoked, completed);
        }
    }

    private record Owner(Claim claim, long token) {}

    SimulatedSharedState(Defect defect) {
        this.defect = defect;
    }

    @Override
    protected void begin(long worldSeed) {
        seed = worldSeed;
        random = new SplittableRandom(seed);
        recent = SharedContent.EMPTY;
        List.of(applied, freeing, answers, sent, entries, locks).forEach(all -> all.clear());
        List.of(commands, numbers, valuesByVersion).forEach(Map::clear);
    }

    private boolean isLock(int key) {
        return (seed >> key & 1) == 1;
    }

    private long numberOf(Object answer) {
        return numbers.computeIfAbsent(answer, unknown -> {
            answers.add(answer);
            return answers.size() - 1L;
        });
    }

    // ---- commands

    @Override
    protected void choose(long command, int key) {
        commands.put(command, isLock(key) ? lockCommand(command, "k" + key) : mapCommand(command, "k" + key));
    }

    private Request mapCommand(long command, String key) {
        byte[] value = random.nextInt(4) == 0 ? null : ("v" + command).getBytes(UTF_8);
        Entry present = recent.map("m").get(key);
        if (present != null && random.nextBoolean()) {
            valuesByVersion.put(present.version(), text(present));
            return new Request.Set("m", key, Condition.VERSION, present.version(), 0, value);
        }
        return new Request.Set("m", key, random.nextBoolean() ? Condition.NONE : Condition.ABSENT, 0, 0, value);
    }

    private Request lockCommand(long command, String name) {
        LockState lock = recent.locks().get(name);
        int choice = random.nextInt(10);
        if (lock == null || choice < 4) {
            return new Request.Lock(name, "a", new UUID(0, random.nextInt(PROCESSES)), command, random.nextBoolean());
        }
        Claim claim = lock.waiting().isEmpty() || random.nextInt(3) > 0
                ? lock.holder()
                : lock.waiting().get(random.nextInt(lock.waiting().size()));
        return switch (choice) {
            case 4 -> new Request.Alive(claim.process());
            case 5 ->
                new Request.Gone(
                        claim.process(),
                        recent.processes().get(claim.process().toString()).seen());
            case 6 -> new Request.Lock(name, "a", claim.process(), claim.request(), true); // asks again
            default -> new Request.Unlock(name, claim.process(), claim.request());
        };
    }

    private static String text(Entry entry) {
        return entry == null ? ABSENT : new String(entry.value(), UTF_8);
    }

    // ---- replicas

    @Override
    protected Machine newMachine() {
        return new Replica();
    }

    private final class Replica implements Machine {
        private final SharedMachine machine = new SharedMachine();
        private SharedContent before = SharedContent.EMPTY;

        @Override
        public long apply(long command, LogEntry entry) {
            before = machine.content();
            Request request = commands.get(command);
            applied.add(command);
            if (request instanceof Request.Gone gone) {
                LockTable.Process process =
                        before.processes().get(gone.process().toString());
                if (process != null && process.seen() == gone.seen()) {
                    freeing.add(command);
                }
            }
            byte[] answer = apply(withDefect(request, entry), entry);
            recent = machine.content();
            return numberOf(ByteBuffer.wrap(answer));
        }

        private byte[] apply(Request request, LogEntry entry) {
            return machine.apply(new Command(entry.index(), entry.epoch(), entry.timestamp(), request.toBytes()));
        }

        private Request withDefect(Request request, LogEntry entry) {
            if (defect == Defect.IGNORES_VERSIONS
                    && request instanceof Request.Set set
                    && set.condition() == Condition.VERSION) {
                return new Request.Set(set.map(), set.key(), Condition.NONE, 0, 0, set.value());
            }
            if (defect == Defect.GRANTS_HELD_LOCKS && request instanceof Request.Lock lock) {
                LockState held = before.locks().get(lock.name());
                if (held != null) {
                    Claim owner = held.holder();
                    apply(new Request.Unlock(lock.name(), owner.process(), owner.request()), entry);
                }
            }
            return request;
        }

        @Override
        public long read(int key) {
            if (!isLock(key)) {
                SharedContent content = defect == Defect.READS_OLD_ENTRIES ? before : machine.content();
                return numberOf(text(content.map("m").get("k" + key)));
            }
            SharedContent content = defect == Defect.READS_OLD_OWNERS ? before : machine.content();
            LockState lock = content.locks().get("k" + key);
            return numberOf(lock == null ? new Owner(null, 0) : new Owner(lock.holder(), token(lock.token())));
        }

        @Override
        public void save(DataOutput out) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            ((StateSnapshot.Handle) machine.snapshot()).write(bytes);
            out.writeInt(bytes.size());
            out.write(bytes.toByteArray());
        }

        @Override
        public void load(DataInput in) throws IOException {
            byte[] bytes = new byte[in.readInt()];
            in.readFully(bytes);
            machine.restore(new ByteArrayInputStream(bytes));
        }
    }

    private long token(long token) {
        return defect == Defect.REPEATS_TOKENS ? token & ~1 : token;
    }

    // ---- the history

    @Override
    protected void answered(String client, int key, long command, long number, long invoked, long completed) {
        Object answer = answers.get((int) number);
        if (answer instanceof String value) {
            MapModel.Call get = new MapModel.Call("k" + key, MapModel.Kind.GET, ABSENT, ABSENT);
            entries.add(Operation.answered(client, get, value, invoked, completed));
        } else if (answer instanceof Owner owner) {
            LockQueueModel.Call read = new LockQueueModel.Call("k" + key, LockQueueModel.Kind.READ, null, owner.token);
            locks.add(Operation.answered(client, read, owner.claim, invoked, completed));
        } else {
            sent.add(new Sent(client, command, ((ByteBuffer) answer).array(), invoked, completed));
        }
    }

    @Override
    protected void unknown(String client, int key, long command, long invoked) {
        sent.add(new Sent(client, command, null, invoked, Long.MAX_VALUE));
    }

    /** Checks the world that has just ended. Returns the verdicts on its entries and on its locks. */
    List<Verdict> check() {
        sent.removeIf(one -> one.answer == null && !applied.contains(one.command));
        sent.forEach(this::addToHistory);
        sent.clear();
        return List.of(
                Linearizability.check(new MapModel(), MapModel.Call::key, entries, SEARCH_LIMIT),
                Linearizability.check(new LockQueueModel(), LockQueueModel.Call::name, locks, SEARCH_LIMIT));
    }

    int entryOperations() {
        return entries.size();
    }

    int lockOperations() {
        return locks.size();
    }

    private void addToHistory(Sent one) {
        Request request = commands.get(one.command);
        if (request instanceof Request.Set set) {
            entries.add(change(one, set));
        } else if (request instanceof Request.Lock lock) {
            Claim claim = new Claim(lock.process(), lock.request());
            long token = one.answer == null ? 0 : token(Answers.number(one.answer));
            LockQueueModel.Kind kind = lock.queued() ? LockQueueModel.Kind.WAIT : LockQueueModel.Kind.TRY;
            locks.add(one.as(new LockQueueModel.Call(lock.name(), kind, claim, token), token == 0 ? null : claim));
        } else if (request instanceof Request.Unlock unlock) {
            Claim claim = new Claim(unlock.process(), unlock.request());
            locks.add(one.as(new LockQueueModel.Call(unlock.name(), LockQueueModel.Kind.UNLOCK, claim, 0), null));
        } else if (request instanceof Request.Gone gone && freeing.contains(one.command)) {
            for (int key = 0; key < KEYS; key++) {
                Claim all = new Claim(gone.process(), 0);
                locks.add(one.as(new LockQueueModel.Call("k" + key, LockQueueModel.Kind.GONE, all, 0), null));
            }
        }
    }

    private Operation<MapModel.Call, String> change(Sent one, Request.Set set) {
        String value = set.value() == null ? ABSENT : new String(set.value(), UTF_8);
        if (set.condition() == Condition.NONE) {
            MapModel.Kind kind = set.value() == null ? MapModel.Kind.REMOVE : MapModel.Kind.PUT;
            return one.as(
                    new MapModel.Call(set.key(), kind, ABSENT, value),
                    one.answer == null ? null : String.valueOf(Answers.number(one.answer) != 0));
        }
        String expected = set.condition() == Condition.ABSENT ? ABSENT : valuesByVersion.get(set.version());
        return one.as(
                new MapModel.Call(set.key(), MapModel.Kind.EXCHANGE, expected, value),
                one.answer == null
                        ? null
                        : one.answer[0] == Answers.STORED ? expected : text(Answers.present(one.answer)));
    }
}
