package dev.handover.netty;

import dev.handover.NodeId;
import dev.handover.coordination.VoterStatus;
import dev.handover.io.internal.IoErrors;
import dev.handover.replication.HaNode;
import dev.handover.replication.voters.internal.VoterStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A voter without an application: a process that joins no group, and only helps to keep the configuration of the
 * others' groups ({@code HaNode.Builder.voters}). It is the third voter of a pair:
 *
 * <pre>{@code
 * java -cp 'app/lib/*' dev.handover.netty.Witness w 0.0.0.0:7101 a=host1:7101,b=host2:7101,w=host3:7101 data/w
 * }</pre>
 *
 * <p>It can also take the place of a voter whose application is stopped, with that voter's id and data directory. So
 * {@code ha-admin} works while no application runs. It neither reads nor changes the data of groups there. The
 * application cannot start before the witness has ended, because both need the voter's file.
 *
 * <p>With {@code --new-store}, new voters may be founded although their data directories have data of groups. Without
 * it they are not, because a new store knows nothing of these groups. Use it on all voters, to move from ZooKeeper with
 * {@code ha-admin store copy}, or after the loss of most voters' files. Start no application before the configuration
 * is there again: an empty instance would begin its groups without data. The option changes nothing where voters exist.
 */
public final class Witness {
    private static final long CHECK_MILLIS = 20;
    private static final int FAILED = 1;
    private static final int WRONG_ARGUMENTS = 2;

    private Witness() {}

    /** Runs the voter until SIGTERM; {@code --help} lists the arguments. */
    public static void main(String[] arguments) throws InterruptedException {
        if (List.of(arguments).contains("--help")) {
            System.out.print(WitnessOptions.USAGE);
            return;
        }
        HaNode node;
        try {
            node = start(WitnessOptions.parse(List.of(arguments)));
        } catch (IllegalArgumentException e) {
            System.err.println("witness: " + e.getMessage());
            System.err.print(WitnessOptions.USAGE);
            System.exit(WRONG_ARGUMENTS);
            return;
        } catch (IOException | UncheckedIOException e) {
            System.err.println("witness: " + IoErrors.reason(e));
            System.exit(FAILED);
            return;
        }
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            node.close();
                            Runtime.getRuntime().halt(0); // the JVM itself would end with 143 after a SIGTERM
                        },
                        "stop"));
        System.out.println(awaitVote(node));
        node.awaitClosed();
    }

    /**
     * Starts the node.
     *
     * @throws IOException if the voter's file cannot be opened, or another process uses it
     * @throws UncheckedIOException if it cannot listen
     */
    static HaNode start(WitnessOptions options) throws IOException {
        NettyTransport.Builder transport = NettyTransport.builder(options.host(), options.port())
                .advertisedAddress(
                        options.reachableAt().getHostString(),
                        options.reachableAt().getPort());
        @Nullable TlsOptions tls = options.tls();
        if (tls != null) {
            transport.tls(tls);
        }
        VoterStore store =
                VoterStore.prepare(options.node(), options.voters(), options.directory(), options.foundsAnyway());
        return HaNode.builder(options.node())
                .configurationStore(store)
                .transport(transport.build())
                .dataDirectory(options.directory())
                .cluster(options.cluster())
                .recordFailovers(false) // those of its groups, and it has none
                .start();
    }

    /** Waits until the node votes, and returns a line that says so. */
    private static String awaitVote(HaNode node) throws InterruptedException {
        NodeId self = node.id();
        while (true) {
            VoterStatus status = node.voterStatus().orElseThrow();
            if (status.voters().contains(self) && !status.missing().containsKey(self)) {
                return self + " votes, voters " + status.voters();
            }
            Thread.sleep(CHECK_MILLIS);
        }
    }
}
