package dev.handover.election;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Keeps apart deployments that rely on their Curator namespaces for that. The first candidate records its namespace in
 * the znode {@code PATH/namespace}, and one with another namespace stays out. The namespace is not part of the path,
 * because candidates of the last release would then elect a second leader. Used only on the election's thread.
 */
final class ElectionNamespace {
    private static final String SUBJECT = "claiming the election";

    private final CandidacyState state;
    private final ElectionClient client;
    private final BiConsumer<String, String> refused;
    private final String znode;
    private final @Nullable String own;
    private final CompletableFuture<Void> answered = new CompletableFuture<>();
    private volatile @Nullable String refusal;
    private @Nullable View admitted;

    /** @param refused gets the subject and the reason when the candidate stays out */
    ElectionNamespace(CandidacyState state, ElectionClient client, BiConsumer<String, String> refused) {
        this.state = state;
        this.client = client;
        this.refused = refused;
        znode = state.path + "/namespace";
        own = state.settings.namespace();
    }

    /** Waits briefly for ZooKeeper's first answer, and returns the refusal if there is one. Any other thread. */
    @Nullable
    String awaitRefusal() {
        if (own != null) { // most clients have no namespace, and should hardly wait while ZooKeeper is down
            Uninterruptible.uninterruptibly(answered, Duration.ofSeconds(own.equals("/") ? 1 : 5));
        }
        return refusal;
    }

    /**
     * Returns whether this candidate may take part. If not, it asks ZooKeeper, and reads the election again afterwards.
     * It asks in each session and for each new election znode, because the claim may have been lost with them.
     */
    boolean admits(ZooKeeper zooKeeper, View seen) {
        String claim = own;
        if (claim == null
                || (admitted != null && admitted.session() == seen.session() && admitted.created() == seen.created())) {
            return true;
        }
        zooKeeper.create( // the read shows whose claim exists
                znode,
                claim.getBytes(StandardCharsets.UTF_8),
                state.newZnodes.acl(),
                CreateMode.PERSISTENT,
                (created, p, context, name) -> zooKeeper.getData(
                        znode,
                        false,
                        (rc, q, ignored, data, stat) ->
                                state.loop.execute(() -> found(seen, Code.get(created), Code.get(rc), data)),
                        null),
                null);
        return false;
    }

    private void found(View seen, Code created, Code read, byte @Nullable [] data) {
        Code code = read == Code.NONODE && created != Code.OK ? created : read;
        String owner = data == null ? "" : new String(data, StandardCharsets.UTF_8);
        if (code != Code.OK && !ZooKeeperRefusals.isLasting(code)) {
            client.retryLater();
            return;
        } else if (code != Code.OK) {
            refused.accept(SUBJECT, ZooKeeperRefusals.explain("create", znode, code));
        } else if (owner.equals(own)) {
            admitted = seen;
            state.problems.resolved(SUBJECT);
            client.readNow();
        } else {
            refusal = "the election " + state.path + " belongs to candidates with the Curator namespace '" + owner
                    + "', and this one has '" + own + "'. Namespaces do not apply to an election, so only one of the"
                    + " two deployments would lead. Give this one another path that begins with its namespace, in"
                    + " Spring handover.election.path. Only if the election is its own, run in zkCli.sh: delete "
                    + znode;
            refused.accept(SUBJECT, refusal);
        }
        answered.complete(null);
    }
}
