package dev.handover.jmh.cluster;

import com.sun.management.ThreadMXBean;
import dev.handover.jmh.process.Spawned;
import dev.handover.jmh.turns.Histograms;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A replica or a client in its own process. It reads commands as lines from its standard input, and answers with lines
 * that begin with {@link Spawned#MARK}. It ends with its parent.
 */
final class Child {
    private Child() {}

    static void replica(Contender contender, int self, Path layoutFile) throws Exception {
        Layout layout = Layout.load(layoutFile);
        Contender.Server server = contender.serve(layout, self);
        say("ready");
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        BufferedReader in = input();
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            String[] words = line.split(" ");
            switch (words[0]) {
                case "stats" ->
                    say(server.leads() + " " + allocated(threads) + " "
                            + server.ledger().applied() + " "
                            + server.copies().get().text());
                case "rest" -> rest(contender, words[1]);
                case "audit" -> {
                    BitSet acknowledged = BitSet.valueOf(Files.readAllBytes(Path.of(words[1])));
                    say(server.ledger().missing(acknowledged) + " "
                            + server.ledger().doubled());
                }
                default -> throw new IllegalArgumentException("unknown command " + line);
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static long allocated(ThreadMXBean threads) {
        long sum = 0;
        for (long bytes : threads.getThreadAllocatedBytes(threads.getAllThreadIds())) {
            sum += Math.max(0, bytes);
        }
        return sum;
    }

    static void client(Contender contender, Path layoutFile) throws Exception {
        Layout layout = Layout.load(layoutFile);
        BufferedReader in = input();
        try (Contender.Client client = contender.connect(layout)) {
            say("ready");
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] words = line.split(" ");
                switch (words[0]) {
                    case "rest" -> rest(contender, words[1]);
                    case "run" -> {
                        Work work = new Work(
                                Integer.parseInt(words[1]), Integer.parseInt(words[2]), Integer.parseInt(words[3]));
                        run(client, work, Integer.parseInt(words[4]));
                    }
                    case "write" -> write(client, in, Path.of(words[1]), Long.parseLong(words[2]));
                    default -> throw new IllegalArgumentException("unknown command " + line);
                }
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static void rest(Contender contender, String resting) {
        contender.rest(Boolean.parseBoolean(resting));
        say(resting);
    }

    private static void run(Contender.Client client, Work work, int millis) throws InterruptedException {
        client.findLeader();
        ClosedLoop loop = new ClosedLoop(client, work.window(), work.bytes(), work.reads());
        loop.start();
        loop.rampUp();
        ClosedLoop.Result result = loop.measure(TimeUnit.MILLISECONDS.toNanos(millis));
        boolean idle = loop.stop();
        say(idle + " " + loop.errors() + " " + loop.answers() + " " + result.perSecond() + " "
                + Histograms.encode(result.latencies()));
    }

    /**
     * Writes numbered commands one after the other until it reads the next line of input. An unanswered command is not
     * repeated.
     */
    private static void write(Contender.Client client, BufferedReader in, Path file, long first)
            throws IOException, InterruptedException {
        Sequence sequence = new Sequence(client, first);
        sequence.warm.await(60, TimeUnit.SECONDS);
        say("writing");
        in.readLine(); // the parent kills the leader after this line
        sequence.begin();
        in.readLine(); // the parent ends the round with this line
        sequence.end();
        Files.write(file, sequence.acknowledged.toByteArray());
        say(Long.toString(sequence.longestGapNanos));
    }

    private static final class Sequence implements Contender.Replies {
        private static final int WARM = 500;
        /**
         * Time after the beginning of the round in which gaps count. A later gap is not caused by the failover: stalls
         * of up to 130 ms were seen on a disk shared by all replicas, two seconds after each of them had created a
         * segment.
         */
        private static final long AROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(1300);

        final CountDownLatch warm = new CountDownLatch(WARM);
        final CountDownLatch done = new CountDownLatch(1);
        final BitSet acknowledged = new BitSet();
        private final byte[] payload = new byte[256];
        private final Contender.Client client;
        volatile long longestGapNanos;
        private long next; // used by the answering thread only, since one command is in flight
        private volatile long watchedUntilNanos = System.nanoTime();
        private volatile boolean ending;
        private long lastNanos = System.nanoTime();

        Sequence(Contender.Client client, long first) {
            this.client = client;
            next = first;
            client.listen(this);
            submit();
        }

        private void submit() {
            Ledger.putNumber(payload, next);
            client.submit(0, payload);
        }

        void begin() {
            watchedUntilNanos = System.nanoTime() + AROUND_NANOS;
        }

        void end() throws InterruptedException {
            ending = true;
            if (!done.await(60, TimeUnit.SECONDS)) {
                throw new IllegalStateException("the last command is not answered within 60 s");
            }
        }

        @Override
        public void reply(int slot, boolean ok) {
            if (ok) {
                long now = System.nanoTime();
                acknowledged.set(Math.toIntExact(next));
                if (lastNanos - watchedUntilNanos < 0) {
                    longestGapNanos = Math.max(longestGapNanos, now - lastNanos);
                }
                lastNanos = now;
                warm.countDown();
                if (ending) {
                    done.countDown();
                    return;
                }
            }
            next++;
            submit();
        }
    }

    private static BufferedReader input() {
        return new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    }

    private static void say(String line) {
        System.out.println(Spawned.MARK + line);
        System.out.flush();
    }
}
