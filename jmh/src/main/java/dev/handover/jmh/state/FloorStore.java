package dev.handover.jmh.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.handover.jmh.process.Ports;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The least work that a put needs with the messages of disposable instances. A follower forwards it to the leader, the
 * leader appends it on both followers, both acknowledge it, and a follower that waits gets the commit index. There is
 * nothing else: no failures, sessions, leases, archive or limits. Instance 0 leads. The <i>durable</i> floor also
 * waits for a {@link FloorTable}, with one batch under way at a time.
 *
 * <p>One thread reads all sockets, does the work, writes each socket once, and then wakes the callers. A message is its
 * length, a number and any entries. The number is the commit index from the leader, and the last index from a follower.
 */
final class FloorStore implements Store {
    /** As in Handover, a batch waits for the commit of this many entries. */
    private static final int FEW = 4;

    /** Enough for the puts of the benchmark's 1,024 threads in each instance. */
    private static final int BUFFER_BYTES = 1 << 20;

    private record Entry(int origin, byte[] key, byte[] value) {}

    private record Call(Entry entry, CompletableFuture<Boolean> done) {}

    /** A connection between the leader and a follower. */
    private static final class Link {
        final SocketChannel socket;
        final ByteBuffer in = ByteBuffer.allocateDirect(BUFFER_BYTES);
        final ByteBuffer out = ByteBuffer.allocateDirect(BUFFER_BYTES);
        long received;
        long sent;

        /** The last entry for which a caller on the follower waits. */
        long awaitedIndex;

        Link(SocketChannel socket) {
            this.socket = socket;
        }
    }

    private final int self;
    private final Selector selector;
    private final @Nullable FloorTable table;
    private final List<Link> links = new ArrayList<>();
    private final Queue<Call> arrived = new ConcurrentLinkedQueue<>();

    /** Whether a message is due anyway, so that a caller need not wake the thread. */
    private volatile boolean expectsMessage;

    // Used only by the thread.
    private final Map<String, byte[]> map = new HashMap<>();
    private final Queue<Entry> unapplied = new ArrayDeque<>();
    private final List<Entry> unsent = new ArrayList<>();
    private final Queue<Call> waiting = new ArrayDeque<>();
    private final List<Call> answered = new ArrayList<>();
    private long appliedIndex;

    FloorStore(Place place, boolean isDurable) throws InterruptedException {
        self = place.self();
        try {
            selector = Selector.open();
            connect(new InetSocketAddress(Ports.HOST, place.ports().get(0)), place.instances() - 1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        table = isDurable && leads() ? new FloorTable(place.serverPort(), selector::wakeup) : null;
        new Thread(this::serve, "floor").start();
    }

    private void connect(InetSocketAddress leader, int followers) throws IOException, InterruptedException {
        if (leads()) {
            try (ServerSocketChannel server = ServerSocketChannel.open().bind(leader)) {
                while (links.size() < followers) {
                    add(server.accept());
                }
            }
        }
        while (!leads() && links.isEmpty()) {
            try {
                add(SocketChannel.open(leader));
            } catch (ConnectException notListening) {
                Thread.sleep(20); // the parent process limits the time
            }
        }
    }

    private void add(SocketChannel socket) throws IOException {
        Link link = new Link(socket);
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
        socket.register(selector, SelectionKey.OP_READ, link);
        links.add(link);
    }

    @Override
    public void put(String key, String value) {
        Call call = new Call(new Entry(self, key.getBytes(UTF_8), value.getBytes(UTF_8)), new CompletableFuture<>());
        arrived.add(call);
        if (!expectsMessage) {
            selector.wakeup();
        }
        call.done.join();
    }

    private void serve() {
        try {
            while (true) {
                selector.select(key -> read((Link) key.attachment()));
                step();
            }
        } catch (IOException | RuntimeException e) { // callers would wait for ever
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    private void read(Link link) {
        ByteBuffer in = link.in;
        try {
            if (link.socket.read(in) < 0) {
                throw new EOFException("another instance has ended");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        in.flip();
        while (in.remaining() >= Integer.BYTES && in.remaining() >= in.getInt(in.position())) {
            int end = in.position() + in.getInt();
            link.received = in.getLong();
            while (in.position() < end) {
                Entry entry = new Entry(in.get(), bytes(in), bytes(in));
                (leads() ? unsent : unapplied).add(entry);
                link.awaitedIndex = lastIndex() + unsent.size();
            }
        }
        in.compact();
    }

    private static byte[] bytes(ByteBuffer in) {
        byte[] bytes = new byte[in.getChar()];
        in.get(bytes);
        return bytes;
    }

    private long lastIndex() {
        return appliedIndex + unapplied.size();
    }

    private void step() throws IOException {
        long commitIndex = table == null ? lastIndex() : table.storedIndex();
        for (Link link : links) {
            commitIndex = Math.min(commitIndex, link.received);
        }
        for (; appliedIndex < commitIndex; appliedIndex++) {
            Entry entry = unapplied.remove();
            map.put(new String(entry.key, UTF_8), entry.value);
            if (entry.origin == self) {
                answered.add(waiting.remove());
            }
        }
        expectsMessage = waiting.size() >= FEW; // before the calls are taken, so that none is left behind
        for (Call call = arrived.poll(); call != null; call = arrived.poll()) {
            waiting.add(call);
            unsent.add(call.entry);
        }
        expectsMessage = waiting.size() >= FEW;
        send();
        for (Call call : answered) {
            call.done.complete(true);
        }
        answered.clear();
    }

    private void send() throws IOException {
        List<Entry> batch = leads() && unapplied.size() >= (table == null ? FEW : 1) ? List.of() : unsent;
        long number = leads() ? appliedIndex : lastIndex();
        for (Link link : links) {
            boolean isNews = link.sent < (leads() ? Math.min(number, link.awaitedIndex) : number);
            if (isNews || !batch.isEmpty()) {
                write(link, number, batch);
            }
        }
        if (!batch.isEmpty()) {
            unapplied.addAll(leads() ? batch : List.of());
            if (table != null) {
                ByteBuffer sent = links.get(0).out;
                byte[] row = new byte[sent.limit()];
                sent.get(0, row);
                table.store(lastIndex(), row);
            }
            unsent.clear();
        }
    }

    private static void write(Link link, long number, List<Entry> batch) throws IOException {
        ByteBuffer out = link.out.clear().putInt(0).putLong(number);
        for (Entry entry : batch) {
            out.put((byte) entry.origin).putChar((char) entry.key.length).put(entry.key);
            out.putChar((char) entry.value.length).put(entry.value);
        }
        out.putInt(0, out.position()).flip();
        while (out.hasRemaining()) {
            link.socket.write(out);
        }
        link.sent = number;
    }

    @Override
    public boolean leads() {
        return self == 0;
    }

    @Override
    public @Nullable String get(String key) {
        throw onlyPuts();
    }

    @Override
    public long add(long delta) {
        throw onlyPuts();
    }

    @Override
    public void compute(String key, UnaryOperator<@Nullable String> function) {
        throw onlyPuts();
    }

    @Override
    public void lockAndUnlock(String name) {
        throw onlyPuts();
    }

    private static UnsupportedOperationException onlyPuts() {
        return new UnsupportedOperationException("the floor has only put");
    }
}
