package dev.handover.replication.voters.internal;

import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.coordination.Member;
import dev.handover.coordination.Membership;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.register.internal.MemberCodec;
import dev.handover.replication.register.internal.RegisterMessage;
import dev.handover.replication.register.internal.RegisterMessage.Announced;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The registry of nodes: each node sends its announcement to all voters, which pass it on. The list is the sum of what
 * the connected voters say. While none is connected, the last list stays.
 */
final class VoterMembers implements Membership {
    private static final Logger LOG = Loggers.of(VoterMembers.class);

    private final Environment environment;
    private final NodeId self;
    private final List<NodeId> voters;
    private final BiConsumer<NodeId, RegisterMessage> send;
    private final Consumer<Runnable> thread;
    private final Map<NodeId, List<Announced>> said = new TreeMap<>();
    private final Set<NodeId> connected = new HashSet<>();
    private final List<Consumer<List<Member>>> listeners = new CopyOnWriteArrayList<>();
    private final Map<Long, CompletableFuture<Void>> waiting = new HashMap<>();
    private volatile String address = "HOST:PORT";
    private List<Member> members = List.of();
    /** Whether a voter has sent its list. Without one, nobody may conclude that no node runs. */
    private boolean hasList;

    private @Nullable Announced own;
    /** Usually above those of the process before. {@link #overtake} corrects it if that one's clock was ahead. */
    private long number;

    /** {@code thread} runs tasks one at a time; everything here happens in such tasks. */
    VoterMembers(
            Environment environment,
            NodeId self,
            List<NodeId> voters,
            BiConsumer<NodeId, RegisterMessage> send,
            Consumer<Runnable> thread) {
        this.environment = environment;
        this.self = self;
        this.voters = voters;
        this.send = send;
        this.thread = thread;
        number = environment.currentTimeMillis() << 16;
    }

    /** Returns where this node listens, for messages. */
    String address() {
        return address;
    }

    @Override
    public CompletableFuture<Void> announce(Member member) {
        address = member.host() + ":" + member.port();
        CompletableFuture<Void> visible = environment.newFuture();
        thread.accept(() -> {
            own = new Announced(self, ++number, MemberCodec.encode(member));
            waiting.put(number, visible);
            sendToVoters(own);
        });
        return visible;
    }

    private void sendToVoters(Announced announced) {
        for (NodeId voter : voters) {
            if (connected.contains(voter)) {
                send.accept(voter, announced);
            }
        }
    }

    /** Has the voters forget this node. Completes when that was sent. */
    CompletableFuture<@Nullable Void> leave() {
        CompletableFuture<@Nullable Void> sent = environment.newFuture();
        thread.accept(() -> {
            if (own != null) {
                own = new Announced(self, ++number, new byte[0]);
                sendToVoters(own);
            }
            sent.complete(null);
        });
        return sent;
    }

    @Override
    public Registration watch(Consumer<List<Member>> listener) {
        thread.accept(() -> {
            listeners.add(listener);
            if (hasList) {
                listener.accept(members);
            }
        });
        return () -> listeners.remove(listener);
    }

    void connected(NodeId peer) {
        connected.add(peer);
        if (own != null && voters.contains(peer)) {
            send.accept(peer, own);
        }
    }

    void disconnected(NodeId peer) {
        connected.remove(peer);
        if (!Collections.disjoint(connected, said.keySet())) {
            said.remove(peer);
            mergeAnnouncements();
        }
    }

    void received(NodeId from, RegisterMessage.Members message) {
        said.keySet().retainAll(connected); // the last list was kept while no voter was connected
        said.put(from, message.members());
        for (Announced one : message.members()) {
            if (one.node().equals(self)) {
                overtake(one);
            }
        }
        mergeAnnouncements();
    }

    /**
     * Continues above the number of an earlier process with this id. Two running processes do not outbid each other,
     * because a voter is connected with only one of them.
     */
    private void overtake(Announced known) {
        if (known.number() > number) {
            number = known.number();
            Announced present = own;
            if (present != null) {
                own = new Announced(self, ++number, present.member());
                sendToVoters(own);
            }
        }
    }

    private void mergeAnnouncements() {
        Map<NodeId, Announced> newest = new TreeMap<>();
        int knowOwn = 0;
        long known = 0;
        for (List<Announced> one : said.values()) {
            for (Announced member : one) {
                newest.merge(member.node(), member, (a, b) -> a.number() >= b.number() ? a : b);
                if (member.node().equals(self) && own != null && member.number() >= number) {
                    knowOwn++;
                    known = member.number();
                }
            }
        }
        List<Member> next = new ArrayList<>();
        for (Announced one : newest.values()) {
            try {
                next.add(MemberCodec.decode(one.member()));
            } catch (IllegalArgumentException e) {
                LOG.warn("the announcement of node {} cannot be read: {}", one.node(), e.getMessage());
            }
        }
        if (!hasList || !next.equals(members)) {
            hasList = true;
            members = List.copyOf(next);
            listeners.forEach(listener -> listener.accept(members));
        }
        if (knowOwn > voters.size() / 2) {
            long visible = known;
            for (long one : List.copyOf(waiting.keySet())) {
                CompletableFuture<Void> future = one <= visible ? waiting.remove(one) : null;
                if (future != null) {
                    future.complete(null);
                }
            }
        }
    }
}
