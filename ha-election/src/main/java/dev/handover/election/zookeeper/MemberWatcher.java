package dev.handover.election.zookeeper;

import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.coordination.Member;
import dev.handover.election.zookeeper.internal.MalformedContentException;
import dev.handover.logging.internal.Loggers;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Notifies a listener of the members. Any event, of the list or of one member, causes the whole list to be read again,
 * one read at a time. There are few members, and they change rarely.
 *
 * <p>An outage of ZooKeeper can end all sessions, and their clients return one by one. So after each new connection,
 * the members that were listed stay for one session time-out (D13). Further connections do not extend that time for a
 * member that has not returned.
 */
final class MemberWatcher implements Watcher, Registration {
    private static final Logger LOG = Loggers.of(MemberWatcher.class);

    private static final int RETRY_MILLIS = 1000;

    private final ZooKeeperSession session;
    private final Paths paths;
    private final LatestDelivery<List<Member>> delivery;
    private final Registration refreshing;
    private final Set<String> unreadable = ConcurrentHashMap.newKeySet();
    private boolean refusalToldOf;
    private boolean reading;
    private boolean dirty;
    private long readings;
    private @Nullable List<Member> told;
    /** The connection of the last read. */
    private long connection;
    /** When the members that are missing since that connection began no longer count as returning. */
    private long returnNanos = System.nanoTime();

    /** Until when each missing member stays. */
    private final Map<NodeId, Long> awaitedNanos = new TreeMap<>();

    private volatile boolean closed;

    MemberWatcher(ZooKeeperSession session, Paths paths, Consumer<List<Member>> listener) {
        this.session = session;
        this.paths = paths;
        delivery = new LatestDelivery<>(paths.nodes(), listener, session.callbacks());
        refreshing = session.onRefresh(this::read);
        read();
    }

    @Override
    public void process(WatchedEvent event) {
        if (event.getType() != Event.EventType.None) {
            read();
        }
    }

    @Override
    public void close() {
        closed = true;
        refreshing.close();
        delivery.close();
        session.unwatch(paths.nodes(), this, WatcherType.Children); // watches of members end with their next change
    }

    private void read() {
        synchronized (this) {
            if (closed) {
                return;
            }
            if (reading) {
                dirty = true;
                return;
            }
            reading = true;
            dirty = false;
        }
        session.submit(new Read()).whenComplete(this::readingOver);
    }

    private void readingOver(@Nullable List<Member> found, @Nullable Throwable failure) {
        List<Member> members;
        boolean again;
        boolean tell;
        long order;
        synchronized (this) {
            reading = false;
            again = dirty || failure != null;
            order = ++readings;
            members = found == null ? null : withReturning(found);
            tell = members != null && !members.equals(told);
            if (tell) {
                told = members;
            }
        }
        if (tell && members != null) {
            delivery.offer(order, members);
        }
        if (again) {
            session.later(failure == null ? 0 : RETRY_MILLIS, this::read);
        }
    }

    private List<Member> withReturning(List<Member> found) {
        List<Member> before = told == null ? List.of() : told;
        long present = session.connections();
        if (told != null && connection != present) {
            returnNanos = System.nanoTime() + session.sessionTimeout().toNanos();
            session.later(session.sessionTimeout().toMillis(), this::read);
        }
        connection = present;
        Map<NodeId, Member> all = new TreeMap<>();
        before.forEach(member -> all.put(member.node(), member));
        all.keySet()
                .removeIf(node -> System.nanoTime() - awaitedNanos.computeIfAbsent(node, first -> returnNanos) >= 0);
        awaitedNanos.keySet().retainAll(all.keySet());
        for (Member member : found) {
            all.put(member.node(), member);
            awaitedNanos.remove(member.node());
        }
        return List.copyOf(all.values());
    }

    /** One read of all members. */
    private final class Read extends ZooKeeperOperation<List<Member>> {
        Read() {
            super("watch of " + paths.nodes());
        }

        @Override
        void attempt(ZooKeeper zooKeeper) {
            zooKeeper.getChildren(
                    paths.nodes(),
                    MemberWatcher.this,
                    (rc, p, context, names) -> {
                        Code code = Code.get(rc);
                        if (code == Code.OK) {
                            new Collection(this, names.size()).collect(zooKeeper, names);
                        } else if (code == Code.NONODE) {
                            ZooKeeperRequests.createParents(
                                    zooKeeper,
                                    paths.nodes() + "/any",
                                    session.acl(),
                                    () -> attempt(zooKeeper),
                                    this::trouble);
                        } else {
                            trouble(code);
                        }
                    },
                    null);
        }

        void trouble(Code code) {
            trouble(code, paths.nodes());
        }

        private void trouble(Code code, String where) {
            if (retryOrFail(session, code, where) && !refusalToldOf) {
                refusalToldOf = true;
                LOG.warn(
                        "Cannot watch {}: ZooKeeper refuses with {} at {}; check this process's credentials (handover.zookeeper.password, ZooKeeperAccess) and the ACL of this path",
                        paths.nodes(),
                        code,
                        where);
            }
        }
    }

    /** Collects the answers of one attempt, all on the event thread of one handle. The last answer ends the attempt. */
    private final class Collection {
        private final Read read;
        private final TreeMap<String, Member> found = new TreeMap<>();
        private int missing;
        private @Nullable Code trouble;

        Collection(Read read, int missing) {
            this.read = read;
            this.missing = missing;
        }

        void collect(ZooKeeper zooKeeper, List<String> names) {
            if (names.isEmpty()) {
                read.complete(List.of());
            }
            for (String name : names) {
                String path = paths.nodes() + "/" + name;
                zooKeeper.getData(
                        path,
                        MemberWatcher.this,
                        (rc, p, context, data, stat) -> answer(path, Code.get(rc), data == null ? new byte[0] : data),
                        null);
            }
        }

        private void answer(String path, Code code, byte[] data) {
            if (code == Code.OK) {
                decode(path, data);
            } else if (code != Code.NONODE) { // NONODE: removed meanwhile, which the watch on the list reports
                trouble = code;
            }
            if (--missing == 0) {
                if (trouble == null) {
                    read.complete(found.values().stream()
                            .sorted(Comparator.comparing(Member::node))
                            .toList());
                } else {
                    read.trouble(trouble);
                }
            }
        }

        private void decode(String path, byte[] data) {
            try {
                found.put(path, MemberZnode.decode(data).member());
                unreadable.remove(path);
            } catch (MalformedContentException e) {
                if (unreadable.add(path)) {
                    LOG.warn("A member is left out: {}", e.at(path, data).getMessage());
                }
            }
        }
    }
}
