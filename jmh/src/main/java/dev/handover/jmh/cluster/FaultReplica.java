package dev.handover.jmh.cluster;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.VoterStatus;
import dev.handover.examples.harness.LocalSecret;
import dev.handover.jmh.copies.Copies;
import dev.handover.jmh.process.BuilderSettings;
import dev.handover.jmh.process.Spawned;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.EventLoopLog;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.InPlaceStateMachine;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.storage.internal.SlowDisk;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A replica in its own process, whose disk can be slowed down and whose network can be cut. Like a {@link Child}, it
 * answers each line of its input with one line, and ends with its parent.
 */
final class FaultReplica {
    private static final Duration START = Duration.ofSeconds(60);

    private final Ledger ledger = new Ledger();
    private final SlowDisk disk = new SlowDisk();
    private final Layout layout;
    private final CuttableTransport transport;
    private final HaNode node;
    private final ReplicatedLog log;

    private FaultReplica(Layout layout, int self, List<String> settings) {
        this.layout = layout;
        transport = new CuttableTransport(NettyTransport.builder(Layout.HOST, layout.port(self, 1))
                .secret(LocalSecret.VALUE)
                .build());
        HaNode.Builder builder = HaNode.builder(NodeId.of(HandoverContender.node(self)))
                .voters(IntStream.range(0, layout.replicas())
                        .mapToObj(i -> HandoverContender.node(i) + "=" + Layout.HOST + ":" + layout.port(i, 1))
                        .collect(Collectors.joining(",")))
                .transport(transport)
                .dataDirectory(layout.data(self));
        builder.internals().logStores = disk::open; // the voter's file and journals are not on this disk
        BuilderSettings.apply(settings, builder);
        node = builder.start();
        log = node.join(GroupId.of("faults"), new Machine(ledger));
    }

    /** Runs until the input ends. The first line of output is the id of the process. */
    static void run(Layout layout, int self, List<String> settings) throws Exception {
        FaultReplica replica = new FaultReplica(layout, self, settings);
        ReplicatedLog log = replica.log;
        log.awaitInSync(START).get();
        Front.listen(layout.port(self, 0), eventLoop -> new OnLeader(log, log.onEventLoop(eventLoop)));
        say(ProcessHandle.current().pid());
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            say(replica.answer(line));
        }
    }

    private Object answer(String command) throws IOException {
        return switch (command) {
            case "state" -> {
                GroupStatus status = log.status();
                boolean allVote = node.voterStatus()
                        .map(VoterStatus::problem)
                        .orElseThrow()
                        .isEmpty();
                yield status.role().leads() + " " + allVote + " "
                        + Copies.of(status).text();
            }
            case "slow" -> {
                disk.slowDown(Fault.SLOWER);
                yield "slow";
            }
            case "fast" -> {
                disk.slowDown(1);
                yield disk.takeDelayed();
            }
            case "cut" -> {
                transport.cut();
                yield "cut";
            }
            case "heal" -> transport.heal();
            case "audit" ->
                ledger.missing(BitSet.valueOf(Files.readAllBytes(acknowledged(layout)))) + " " + ledger.doubled();
            default -> throw new IllegalArgumentException("unknown command " + command);
        };
    }

    /** Returns the file with the numbers of the acknowledged writes, which {@code audit} reads. */
    static Path acknowledged(Layout layout) {
        return layout.directory().resolve("acknowledged");
    }

    private static void say(Object line) {
        System.out.println(Spawned.MARK + line);
        System.out.flush();
    }

    private record Machine(Ledger ledger) implements InPlaceStateMachine {
        @Override
        public byte[] apply(long index, long epoch, long timestampMillis, ByteBuffer command) {
            byte[] result = new byte[Long.BYTES];
            Ledger.putNumber(result, ledger.apply(command.getLong()));
            return result;
        }

        @Override
        public StateSnapshot snapshot() {
            return (StateSnapshot.Handle) ledger.snapshot()::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            ledger.restore(in);
        }
    }

    /** Refuses commands on a follower, so that the client moves to the new leader after a leadership transfer. */
    private record OnLeader(ReplicatedLog log, EventLoopLog own) implements Front.Backend {
        @Override
        public boolean leads() {
            return log.status().role().leads();
        }

        @Override
        public void submit(byte[] command, Front.Answer answer) {
            submit(ByteBuffer.wrap(command), answer);
        }

        @Override
        public void submit(ByteBuffer command, Front.Answer answer) {
            if (leads()) {
                own.submit(command, answer);
            } else {
                answer.is(Front.NOT_LEADER);
            }
        }
    }
}
