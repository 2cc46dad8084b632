package dev.handover.netty;

import dev.handover.io.internal.IoErrors;
import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Dials one peer until it is stopped, one attempt at a time. Confined to the event loop. */
final class Dial {
    /** A connection that ends sooner does not count as a success. */
    private static final long SHORT_LIFE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Number of such short connections in a row after which the next attempt is still made at once. */
    private static final int SHORT_LIVES_FORGIVEN = 3;

    /**
     * Number of attempts without a pause after each loss. The port of a dying process may still accept a connection and
     * drop it a moment later.
     */
    private static final int HASTY_DIALS = 3;

    private static final int MAX_DOUBLINGS = 16;
    /** Number of refusals in a row before an explanation is logged. They take some seconds. */
    private static final int REFUSALS_TO_EXPLAIN = 24;
    /**
     * A peer that was connected and now refuses is a process that has died. It dials this node when it is back, so the
     * next attempt waits for the longest pause divided by this number. The first milliseconds are those of a failover,
     * and an attempt takes processor time on the thread that carries out the failover.
     */
    private static final int DEAD_PART_OF_LONGEST = 4;

    private final Hub hub;
    private final Peer peer;
    /** Created only once, because a pause also begins in the first milliseconds of a failover. */
    private final Runnable afterPause = this::dialAfterPause;

    private final ProcessAddress processAddress;
    private @Nullable InetSocketAddress target;
    private @Nullable InetSocketAddress lastDialled;
    private @Nullable ScheduledFuture<?> pause;
    private @Nullable ChannelFuture connecting;
    private @Nullable Connection connection;
    /** Number of the present attempt. It grows when an attempt is abandoned, so that its outcome is ignored. */
    private int attempt;

    private int failures;
    /** Whether a connection was lost, and the peer has not answered since. */
    private boolean lost;

    /** Whether the last attempt was refused at the address of the peer's process. */
    private boolean refusedThere;

    private int hastyDials;
    private int shortLives;

    Dial(Hub hub, Peer peer) {
        this.hub = hub;
        this.peer = peer;
        processAddress = new ProcessAddress(hub, peer.id(), this::reportRefusal);
    }

    /** Sets the address of the peer; null if it must not be dialled. */
    void target(@Nullable InetSocketAddress newTarget) {
        if (Objects.equals(target, newTarget)) {
            return;
        }
        stop(null);
        target = newTarget;
        processAddress.announced(newTarget);
        failures = 0;
        lost = false;
    }

    /** Returns the address that the peer announces; null if there is none. */
    @Nullable
    InetSocketAddress target() {
        return target;
    }

    /** Dials at once, unless an attempt is in progress or the next one is scheduled. */
    void begin() {
        begin(null);
    }

    private void begin(@Nullable InetSocketAddress known) {
        if (pause == null && connecting == null && connection == null) {
            dial(known);
        }
    }

    /** Records that the established connection with the peer is lost. */
    void disconnected() {
        processAddress.disconnected();
    }

    /**
     * Begins after the loss of a connection that has lasted for this time. Usually dials at once, so that a dead
     * process is recognised soon.
     */
    void beginAfterLoss(long livedNanos, boolean rejected) {
        hastyDials = HASTY_DIALS;
        lost = true;
        shortLives = livedNanos < SHORT_LIFE_NANOS ? shortLives + 1 : 0;
        if (rejected) {
            pauseFor(hub.options().rejectedRedial());
        } else if (shortLives > SHORT_LIVES_FORGIVEN) {
            pauseAfter(shortLives - SHORT_LIVES_FORGIVEN);
        } else {
            begin(processAddress.get());
        }
    }

    /**
     * Abandons the attempt in progress, because the peer has a connection or needs none. The given connection stays
     * open.
     */
    void stop(@Nullable Connection except) {
        attempt++;
        refusedThere = false;
        cancelPause();
        ChannelFuture dialling = connecting;
        connecting = null;
        Connection open = connection;
        connection = null;
        if (open != null && open != except) {
            open.close("not needed any more");
        } else if (open == null && dialling != null) {
            dialling.channel().close();
        }
    }

    /** Stops dialling and resets the pauses, because this node is connected with this connection's process. */
    void succeeded(Connection greeted) {
        InetSocketAddress dialled = connection == greeted ? lastDialled : null;
        stop(greeted);
        processAddress.connected(greeted.greetedHello().incarnation(), greeted.otherProcess(), dialled);
        failures = 0;
        lost = false;
    }

    /** Records that the attempt has reached a process. The handshake begins. */
    void active(Connection reached) {
        connecting = null;
        connection = reached;
    }

    /** Records that the attempt has reached its own socket, which means that no process listens there. */
    void metItself() {
        connecting = null;
        refused();
    }

    /**
     * Records that a process has answered the attempt without being trusted. If it is another process than the
     * peer's last one, and has that one's address, then that one has ended.
     *
     * @param process see {@link Connection#otherProcess}
     */
    void answeredWithoutProof(@Nullable UUID process) {
        if (processAddress.isTakenOver(lastDialled, process)) {
            reportEnd();
        }
    }

    /** Records that the dialled connection has ended before it was established. */
    void ended(Connection ended, boolean rejected) {
        if (connection == ended) {
            connection = null;
            if (rejected) {
                pauseFor(hub.options().rejectedRedial());
            } else if (hastyDials > 0 && ended.hello() == null) {
                hastyDials--;
                dial(lastDialled);
            } else {
                failed();
            }
        }
    }

    private void dial(@Nullable InetSocketAddress known) {
        InetSocketAddress to = target;
        if (to == null || hub.isClosing()) {
            return;
        }
        if (known != null) { // a lost connection does not wait for a name server
            connect(known);
        } else if (!to.isUnresolved()) {
            connect(to);
        } else {
            int mine = ++attempt;
            pause = hub.loop()
                    .schedule(
                            () -> unresolved(mine),
                            hub.options().connectTimeout().toNanos(),
                            TimeUnit.NANOSECONDS);
            hub.resolve(to, resolved -> {
                if (attempt == mine) {
                    cancelPause();
                    if (resolved.isUnresolved()) {
                        unresolved(mine);
                    } else {
                        connect(resolved);
                    }
                }
            });
        }
    }

    private void unresolved(int mine) {
        if (attempt == mine) {
            attempt++;
            pause = null;
            InetSocketAddress to = target;
            String host = to == null ? "" : to.getHostString();
            hub.dialFailed(
                    peer.id(),
                    "this machine does not know the host " + host + ", which " + peer.id()
                            + " announces. Correct the name server or /etc/hosts here, or have that node advertise an address that all nodes know");
            failed();
        }
    }

    private void connect(InetSocketAddress to) {
        int mine = ++attempt;
        lastDialled = to;
        refusedThere = false;
        ChannelFuture dialling = hub.connect(to, peer);
        Throwable atOnce = dialling.cause();
        if (atOnce != null) { // no socket, for example for lack of a descriptor; listeners would run on another thread
            ended(mine, atOnce);
            return;
        }
        connecting = dialling;
        dialling.addListener(done -> {
            if (!done.isSuccess()) {
                ended(mine, done.cause());
            }
        });
    }

    private void ended(int mine, Throwable failure) {
        if (attempt != mine) {
            return;
        }
        connecting = null;
        if (hub.backend().isRefusal(failure)) {
            refused();
        } else {
            hub.dialFailed(peer.id(), IoErrors.reason(failure));
            failed();
        }
    }

    private void refused() {
        refusedThere = processAddress.isAt(lastDialled);
        reportRefusal();
        if (failures >= REFUSALS_TO_EXPLAIN) {
            explainRefusals();
        }
        if (lost) {
            lost = false;
            Duration dead = hub.options().maxRedial().dividedBy(DEAD_PART_OF_LONGEST);
            while (failures < MAX_DOUBLINGS && lengthOfPause(failures + 1).compareTo(dead) < 0) {
                failures++;
            }
        }
        failed();
    }

    /** Reports a refusal when the idle connection is closed, too. Either can come first. */
    private void reportRefusal() {
        if (refusedThere && processAddress.hasClosed()) {
            reportEnd();
        }
    }

    /** Reports the end of the peer's process, unless it is connected: then its announced address is outdated. */
    private void reportEnd() {
        if (!peer.hasConnection()) {
            hub.refused(peer.id());
        }
    }

    /**
     * Explains refusals of a loopback address. If two nodes on two hosts both announce localhost, each of them looks
     * dead to the other, and nothing else would show the reason.
     */
    private void explainRefusals() {
        InetSocketAddress to = target;
        if (to != null && lastDialled != null && lastDialled.getAddress().isLoopbackAddress()) {
            hub.dialFailed(
                    peer.id(),
                    "nobody listens at " + to.getHostString() + ":" + to.getPort()
                            + ", which is an address of this host. Is the node down? If it runs on another host, have it listen on, or advertise, an address by which others reach it");
        }
    }

    private void failed() {
        failures++;
        pauseAfter(failures);
    }

    private void pauseAfter(int failuresInARow) {
        pauseFor(lengthOfPause(failuresInARow));
    }

    private Duration lengthOfPause(int failuresInARow) {
        Duration first = hub.options().firstRedial();
        Duration max = hub.options().maxRedial();
        int doublings = Math.min(failuresInARow - 1, MAX_DOUBLINGS);
        return Duration.ofNanos(Math.min(max.toNanos(), first.toNanos() << doublings));
    }

    private void pauseFor(Duration about) {
        cancelPause();
        if (target == null || hub.isClosing()) {
            return;
        }
        long nanos = (long) (about.toNanos() * ThreadLocalRandom.current().nextDouble(0.75, 1.25));
        pause = hub.loop().schedule(afterPause, nanos, TimeUnit.NANOSECONDS);
    }

    private void dialAfterPause() {
        pause = null;
        dial(null);
    }

    private void cancelPause() {
        if (pause != null) {
            pause.cancel(false);
            pause = null;
        }
    }
}
