package dev.handover.jmh.cluster;

import dev.handover.jmh.copies.Copies;
import dev.handover.jmh.process.Directories;
import dev.handover.jmh.process.ProcessStats;
import dev.handover.jmh.process.Spawned;
import dev.handover.jmh.turns.Entrant;
import dev.handover.jmh.turns.Figure;
import dev.handover.jmh.turns.Histograms;
import dev.handover.jmh.turns.Report;
import dev.handover.jmh.turns.Slice;
import dev.handover.jmh.turns.Usage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The running processes of one system. */
final class RunningCluster implements Entrant<Work> {
    static final List<String> REPLICA_JVM = List.of("-Xmx1g", "-XX:+UseTransparentHugePages");
    private static final List<String> CLIENT_JVM = List.of("-Xmx512m", "-XX:+UseTransparentHugePages");
    private static final long START_SECONDS = 90;
    private static final Work LOAD_BEFORE_KILL = new Work(64, 256, 0);
    /** Duration of the load before each kill, because the previous leader has only just restarted. */
    static final int LOAD_BEFORE_KILL_MILLIS = 5000;

    private final Participant participant;
    private final Contender contender;
    private final Layout layout;
    private final List<String> jvmOptions;
    private final Report report;
    private final Path layoutFile;
    private final List<Spawned> replicas = new CopyOnWriteArrayList<>();
    private volatile @Nullable Spawned client;
    private int kills;

    /** Starts the processes. The JVM options apply to all of them, in addition to those of all systems. */
    RunningCluster(Participant participant, Layout layout, List<String> jvmOptions, Report report)
            throws IOException, InterruptedException {
        this.participant = participant;
        contender = participant.contender();
        this.layout = layout;
        this.jvmOptions = jvmOptions;
        this.report = report;
        Files.createDirectories(layout.directory());
        layoutFile = layout.directory().resolve("layout.properties");
        layout.save(layoutFile);
        contender.prepare(layout);
        try {
            for (int i = 0; i < layout.replicas(); i++) {
                replicas.add(spawn(i));
            }
            for (Spawned replica : replicas) {
                replica.answer(START_SECONDS);
            }
            leader();
            client = new Spawned(
                    options(CLIENT_JVM),
                    List.of("client", contender.name(), layoutFile.toString()),
                    layout.directory().resolve("client.log"));
            client().answer(START_SECONDS);
            rest(true);
        } catch (IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private Spawned spawn(int replica) throws IOException {
        return new Spawned(
                options(REPLICA_JVM),
                contender.jars(),
                "dev.handover.jmh.Main",
                List.of("replica", contender.replicaName(), String.valueOf(replica), layoutFile.toString()),
                layout.directory().resolve("replica-" + replica + ".log"));
    }

    private List<String> options(List<String> common) {
        List<String> all = new ArrayList<>(common);
        all.add(ProcessStats.KEEP_COMPILER_THREADS);
        all.addAll(contender.jvmOptions());
        all.addAll(jvmOptions);
        return all;
    }

    private Spawned client() {
        Spawned running = client;
        if (running == null) {
            throw new IllegalStateException("no client was started");
        }
        return running;
    }

    /** Returns the leader. Waits until there is one. */
    private int leader() throws IOException, InterruptedException {
        long end = System.nanoTime() + START_SECONDS * 1_000_000_000L;
        while (System.nanoTime() < end) {
            for (int i = 0; i < replicas.size(); i++) {
                if (replicas.get(i).isAlive() && replicas.get(i).ask("stats").startsWith("true ")) {
                    return i;
                }
            }
            Thread.sleep(50);
        }
        throw new IOException(
                contender.name() + " has no leader after " + START_SECONDS + " s; see " + layout.directory());
    }

    @Override
    public String title() {
        return participant.title();
    }

    private List<Spawned> children() {
        return Stream.concat(replicas.stream(), Stream.ofNullable(client)).toList();
    }

    @Override
    public List<ProcessStats> processes() {
        return children().stream().map(Spawned::stats).toList();
    }

    @Override
    public boolean supports(Work work) {
        return work.reads() == 0 || contender.reads();
    }

    @Override
    public Slice run(Work work, int millis) throws IOException, InterruptedException {
        rest(false);
        int leader = awaitAllCopies();
        Copies before = copies(leader);
        Slice slice = load(work, millis, leader);
        Copies after = copies(leader);
        rest(true);
        before.check(after, layout.replicas());
        return slice;
    }

    private Slice load(Work work, int millis, int leader) throws IOException, InterruptedException {
        long allocatedBefore = allocated(leader);
        Usage allBefore = Usage.of(processes());
        Usage clientBefore = Usage.of(List.of(client().stats()));
        client().say("run " + work.window() + " " + work.bytes() + " " + work.reads() + " " + millis);
        String[] words = client().answer(millis / 1000 + START_SECONDS).split(" ");
        if (!Boolean.parseBoolean(words[0])) {
            throw new IOException(title() + " has left commands unanswered for 20 s; see " + layout.directory());
        }
        if (Long.parseLong(words[1]) > 0) {
            report.fail(words[1] + " calls of " + title() + " failed in the row '" + work + "'");
        }
        long calls = Long.parseLong(words[2]);
        long clientMillis =
                Usage.of(List.of(client().stats())).since(clientBefore).workMillis();
        long allMillis = Usage.of(processes()).since(allBefore).workMillis();
        return new Slice(calls)
                .with(Figure.ERRORS, Double.parseDouble(words[1]))
                .with(Figure.SERVER_PROCESSOR, (allMillis - clientMillis) * 1e3 / calls)
                .with(Figure.CLIENT_PROCESSOR, clientMillis * 1e3 / calls)
                .with(Figure.PER_SECOND, Double.parseDouble(words[3]))
                .withLatencies(Histograms.decode(words[4]))
                .with(Figure.ALLOCATED, (allocated(leader) - allocatedBefore) / (double) calls);
    }

    private void rest(boolean resting) throws IOException, InterruptedException {
        for (Spawned child : children()) {
            child.ask("rest " + resting);
        }
    }

    /** Waits until all replicas are in sync. Some may have been removed under the load of the previous slice. */
    private int awaitAllCopies() throws IOException, InterruptedException {
        long end = System.nanoTime() + START_SECONDS * 1_000_000_000L;
        int leader = leader();
        while (!copies(leader).areAll(layout.replicas())) {
            if (System.nanoTime() - end > 0) {
                throw new IOException(contender.name() + " has no more than "
                        + copies(leader).inSync() + " of " + layout.replicas() + " replicas in sync after "
                        + START_SECONDS + " s; see " + layout.directory());
            }
            Thread.sleep(50);
            leader = leader();
        }
        return leader;
    }

    private Copies copies(int replica) throws IOException, InterruptedException {
        return Copies.parse(replicas.get(replica).ask("stats").split(" ")[3]);
    }

    private long allocated(int replica) throws IOException, InterruptedException {
        return Long.parseLong(replicas.get(replica).ask("stats").split(" ")[1]);
    }

    /** Kills the leader while the client writes sequentially, checks the writes, and starts the replica again. */
    @Override
    public Slice failover() throws IOException, InterruptedException {
        rest(false);
        load(LOAD_BEFORE_KILL, LOAD_BEFORE_KILL_MILLIS, leader());
        awaitAllCopies();
        kills++;
        Path file = layout.directory().resolve("acknowledged-" + kills);
        client().say("write " + file + " " + kills * 10_000_000L);
        client().answer(90);
        int leader = leader();
        long residentMiB = replicas.get(leader).stats().residentMiB();
        client().say("kill");
        Thread.sleep(300); // includes some undisturbed writes
        replicas.get(leader).kill();
        long killed = System.nanoTime();
        Thread.sleep(1000); // requests would take processor time from the failover
        int next = leader();
        while (System.nanoTime() - killed < 3_000_000_000L) {
            Thread.sleep(50);
        }
        client().say("enough");
        long gapNanos = Long.parseLong(client().answer(120));
        Slice slice = new Slice(0).with(Figure.GAP, gapNanos / 1e6).with(Figure.RESIDENT, residentMiB);
        if (contender.hasLog()) {
            audit(replicas.get(next), file, slice);
        }
        replicas.set(leader, spawn(leader));
        replicas.get(leader).answer(START_SECONDS);
        awaitAllCopies();
        rest(true);
        return slice;
    }

    private void audit(Spawned leader, Path acknowledged, Slice slice) throws IOException, InterruptedException {
        String[] counts = leader.ask("audit " + acknowledged).split(" ");
        slice.with(Figure.LOST, Double.parseDouble(counts[0])).with(Figure.DOUBLED, Double.parseDouble(counts[1]));
        if (!counts[0].equals("0") || !counts[1].equals("0")) {
            report.fail("after kill " + kills + ", " + title() + " has lost " + counts[0]
                    + " acknowledged writes and applied " + counts[1] + " twice");
        }
    }

    @Override
    public void close() {
        children().forEach(Spawned::close);
        Directories.delete(layout.sharedMemory());
    }
}
