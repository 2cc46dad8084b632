package dev.handover.election.zookeeper;

import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.coordination.DuplicateCheck;
import dev.handover.coordination.Member;
import dev.handover.coordination.StoreRefusedException;
import dev.handover.coordination.internal.NodeIdInUseException;
import dev.handover.election.zookeeper.internal.MalformedContentException;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Maintains one ephemeral znode. One {@link Publish} at a time reads the znode and corrects it. A watch on the znode
 * and the session's refresh start the next one.
 *
 * <p>A znode of another session was made by an earlier session of this process, or left by its predecessor, or belongs
 * to another process with the same name. In the first two cases it is deleted and created again in this session,
 * because an ephemeral znode is deleted with the session that made it. The {@link DuplicateCheck} distinguishes the
 * second case from the third. In the third, the groups decide:
 *
 * <ul>
 * <li>A common group means that a configuration or directory was copied. The process that announces the group later is
 * refused. Each change of the znode depends on the version that was read, so exactly one of the two is later.
 * <li>Without a common group, the two are different applications that share a ZooKeeper. The check may refuse the later
 * one, which would disturb the other. Otherwise both run, and the later one is announced. A znode that another process
 * has made after ours is left alone, because the two would otherwise replace each other's for ever. A process that has
 * no group yet does not replace the announcement of another one.
 * </ul>
 */
final class SelfAnnouncement implements Watcher {
    private static final Logger LOG = Loggers.of(SelfAnnouncement.class);

    private static final int RETRY_MILLIS = 1000;
    private static final int SURELY_FITTING_GROUPS = 2000;

    /** Every node reads each publication. A node with many groups therefore pauses after one, and gathers changes. */
    private static final int GROUPS_PER_MILLISECOND = 4;

    private static final int FEW_GROUPS = 50;

    private final ZooKeeperSession session;
    private final String path;
    private final UUID instance;
    private final DuplicateCheck check;
    private final Registration refreshing;
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
    private final List<Undecided> undecided = new ArrayList<>();
    private @Nullable Wanted wanted;
    /** The groups that no other process had announced under this name when this one did. */
    private Set<GroupId> decided = Set.of();

    private @Nullable IOException closed;
    private boolean publishing;
    private boolean dirty;
    /**
     * The transaction that has last created our znode; 0 if we never have. Used only by the publication in progress.
     */
    private long createdByUs;

    private @Nullable Warned warned;
    private boolean refusalToldOf;

    /** The wanted content of the znode, and the groups in it. */
    private static final class Wanted {
        private final MemberZnode znode;
        private byte @Nullable [] content;

        Wanted(MemberZnode znode) {
            this.znode = znode;
            if (groups().size() > SURELY_FITTING_GROUPS) {
                content(); // refuses one that is too large
            }
        }

        /** Made only if it is published, because hundreds of groups may be joined one after another. */
        synchronized byte[] content() {
            byte[] made = content == null ? znode.encode() : content;
            content = made;
            return made;
        }

        Set<GroupId> groups() {
            return znode.member().logs().keySet();
        }
    }

    /** A group that this process has joined, but is not allowed to use yet. */
    private record Undecided(GroupId group, CompletableFuture<Void> allowed) {}

    /**
     * The znode of another process, and whether that process is running. Kept, because the check may take longer than
     * one publication.
     */
    private static final class Rival {
        private final long created;
        private final Member member;
        private final CompletableFuture<Boolean> runs;

        Rival(long created, Member member, CompletableFuture<Boolean> runs) {
            this.created = created;
            this.member = member;
            this.runs = runs;
        }
    }

    /**
     * The znode of another process about which a warning was logged, and whether that process had a group in common
     * with this one.
     */
    private record Warned(long created, boolean common) {}

    /** Used only by the publication in progress. */
    private @Nullable Rival rival;

    SelfAnnouncement(ZooKeeperSession session, String path, UUID instance, DuplicateCheck check) {
        this.session = session;
        this.path = path;
        this.instance = instance;
        this.check = check;
        refreshing = session.onRefresh(this::publish);
    }

    CompletableFuture<Void> announce(Member self) {
        CompletableFuture<Void> visible = new CompletableFuture<>();
        synchronized (this) {
            if (closed != null) {
                visible.completeExceptionally(closed);
                return visible;
            }
            wanted = new Wanted(new MemberZnode(instance, self));
            waiting.add(visible);
        }
        publish();
        return visible;
    }

    /**
     * Completes when this process may use a group that it has announced. Fails with a {@link NodeIdInUseException} if
     * another running process with this name has announced it before. Call this before writing anything in the name of
     * the node.
     */
    CompletableFuture<Void> undisputed(GroupId group) {
        CompletableFuture<Void> allowed = new CompletableFuture<>();
        synchronized (this) {
            if (closed instanceof NodeIdInUseException inUse) {
                allowed.completeExceptionally(inUse);
            } else if (closed != null
                    || decided.contains(group)
                    || wanted == null
                    || !wanted.groups().contains(group)) {
                allowed.complete(null);
            } else {
                undecided.add(new Undecided(group, allowed));
                session.later(
                        session.operationTimeout().toMillis(),
                        () -> allowed.completeExceptionally(new IOException(
                                "this node could not be announced at " + path + " with group " + group + " yet")));
            }
        }
        return allowed;
    }

    @Override
    public void process(WatchedEvent event) {
        if (event.getType() != Event.EventType.None) {
            publish();
        }
    }

    void close(IOException cause) {
        List<CompletableFuture<Void>> never;
        synchronized (this) {
            closed = cause;
            never = new ArrayList<>(waiting);
            waiting.clear();
            undecided.forEach(one -> never.add(one.allowed()));
            undecided.clear();
        }
        refreshing.close();
        never.forEach(visible -> visible.completeExceptionally(cause));
    }

    /** Removes the znode if it belongs to this session. Needed only if the session continues. */
    void delete() {
        session.submit(new Withdraw());
    }

    private void publish() {
        Publish publication;
        synchronized (this) {
            if (closed != null || wanted == null) {
                return;
            }
            if (publishing) {
                dirty = true;
                return;
            }
            publishing = true;
            dirty = false;
            publication = new Publish(wanted);
        }
        session.submit(publication).whenComplete((done, failure) -> published(publication, failure));
    }

    private void published(Publish publication, @Nullable Throwable failure) {
        if (failure instanceof NodeIdInUseException inUse) {
            close(inUse);
            return;
        }
        List<CompletableFuture<Void>> done = new ArrayList<>();
        synchronized (this) {
            if (failure == null && !publication.withheld) {
                decided = publication.wanted.groups();
                if (publication.wanted == wanted) {
                    done.addAll(waiting);
                    waiting.clear();
                }
            }
            boolean mayNotLook = failure instanceof StoreRefusedException;
            for (Iterator<Undecided> all = undecided.iterator(); all.hasNext(); ) {
                Undecided one = all.next();
                if (mayNotLook || decided.contains(one.group())) {
                    done.add(one.allowed());
                    all.remove();
                }
            }
        }
        done.forEach(future -> future.complete(null));
        int groups = publication.wanted.groups().size();
        if (failure == null && groups > FEW_GROUPS) {
            session.later(groups / GROUPS_PER_MILLISECOND, () -> allowNext(publication, false));
        } else {
            allowNext(publication, failure != null);
        }
    }

    private void allowNext(Publish last, boolean hasFailed) {
        boolean again;
        synchronized (this) {
            publishing = false;
            again = dirty || last.wanted != wanted || hasFailed;
        }
        if (again) {
            session.later(hasFailed ? RETRY_MILLIS : 0, this::publish);
        }
    }

    private synchronized Set<GroupId> decided() {
        return decided;
    }

    /** Reads the znode and corrects it. */
    private final class Publish extends ZooKeeperOperation<Boolean> {
        private final Wanted wanted;
        /** Whether this process was not announced, because another one is and this one has no group yet. */
        private boolean withheld;

        Publish(Wanted wanted) {
            super("announcement at " + path);
            this.wanted = wanted;
        }

        @Override
        void attempt(ZooKeeper zooKeeper) {
            if (isDone()) {
                return;
            }
            zooKeeper.getData(
                    path,
                    SelfAnnouncement.this,
                    (rc, p, context, data, stat) -> {
                        Code code = Code.get(rc);
                        if (code == Code.OK) {
                            found(zooKeeper, data == null ? new byte[0] : data, stat);
                        } else if (code == Code.NONODE) {
                            create(zooKeeper);
                        } else {
                            trouble(code);
                        }
                    },
                    null);
        }

        private void found(ZooKeeper zooKeeper, byte[] data, Stat stat) {
            if (stat.getEphemeralOwner() == zooKeeper.getSessionId()) {
                createdByUs = stat.getCzxid();
                if (Arrays.equals(data, wanted.content())) {
                    complete(true);
                } else {
                    zooKeeper.setData(
                            path,
                            wanted.content(),
                            stat.getVersion(),
                            (rc, p, context, written) -> changed(zooKeeper, rc),
                            null);
                }
                return;
            }
            boolean older = createdByUs != 0 && stat.getCzxid() < createdByUs;
            MemberZnode other = older ? null : readable(data);
            if (other == null || other.instance().equals(instance)) {
                replace(zooKeeper, stat);
            } else if (createdByUs == 0) {
                foundFirst(zooKeeper, other.member(), stat);
            } else {
                foundLater(zooKeeper, other.member(), stat);
            }
        }

        /** Handles another process that was announced before this one. */
        private void foundFirst(ZooKeeper zooKeeper, Member other, Stat stat) {
            Rival known = rival(other, stat);
            SortedSet<GroupId> common = common(other, Set.of());
            if (!common.isEmpty()) {
                replaceIfEnded(zooKeeper, known, common, stat);
            } else if (!wanted.groups().isEmpty()) {
                known.runs.thenAccept(runs -> {
                    if (runs) {
                        warnOf(known.member, common);
                    }
                });
                replace(zooKeeper, stat);
            } else if (known.runs.isDone() && !known.runs.join()) {
                replace(zooKeeper, stat);
            } else {
                withheld = true;
                complete(false);
                known.runs.thenAccept(runs -> {
                    if (!runs) {
                        publish();
                    }
                });
            }
        }

        /** Handles another process that has announced itself after this one. */
        private void foundLater(ZooKeeper zooKeeper, Member other, Stat stat) {
            SortedSet<GroupId> common = common(other, decided());
            if (!common.isEmpty()) { // this process has joined the group later
                replaceIfEnded(zooKeeper, rival(other, stat), common, stat);
                return;
            }
            SortedSet<GroupId> all = common(other, Set.of());
            Warned now = new Warned(stat.getCzxid(), !all.isEmpty());
            if (!now.equals(warned)) {
                warned = now;
                warnOf(other, all);
            }
            complete(false);
        }

        /** Returns the groups that both processes have, except the given ones. */
        private SortedSet<GroupId> common(Member other, Set<GroupId> but) {
            SortedSet<GroupId> common = new TreeSet<>(wanted.groups());
            common.removeAll(but);
            common.retainAll(other.logs().keySet());
            return common;
        }

        private Rival rival(Member other, Stat stat) {
            Rival known = rival;
            if (known == null || known.created != stat.getCzxid()) {
                known = new Rival(stat.getCzxid(), other, check.isRunning(other).exceptionally(failure -> false));
                rival = known;
            }
            return known;
        }

        private void replaceIfEnded(ZooKeeper zooKeeper, Rival known, SortedSet<GroupId> common, Stat stat) {
            known.runs.thenAccept(runs -> {
                if (runs) {
                    fail(new NodeIdInUseException(known.member, common, ""));
                } else {
                    replace(zooKeeper, stat);
                }
            });
        }

        private void warnOf(Member other, SortedSet<GroupId> common) {
            LOG.warn(
                    "Another process runs as node {} at {}:{}. {}. Node ids must be unique: give one of the two another id. "
                            + "If they belong to different applications that share a ZooKeeper, you can also give their stores"
                            + " different clusters (ZooKeeperConfigurationStore.Builder.cluster)",
                    other.node(),
                    other.host(),
                    other.port(),
                    common.isEmpty()
                            ? "They have no group in common and both continue, but other nodes find only one of them"
                            : "Both have joined " + common + ", which is dangerous: stop one of them now");
        }

        /** Replaces the znode in one transaction, because the other process could announce itself again in between. */
        private void replace(ZooKeeper zooKeeper, Stat stat) {
            zooKeeper.multi(
                    List.of(
                            Op.delete(path, stat.getVersion()),
                            Op.create(path, wanted.content(), session.acl(), CreateMode.EPHEMERAL)),
                    (rc, p, context, results) -> changed(zooKeeper, rc),
                    null);
        }

        /** Returns null if the content is not an announcement. It is then replaced. */
        private @Nullable MemberZnode readable(byte[] data) {
            try {
                return MemberZnode.decode(data);
            } catch (MalformedContentException e) {
                LOG.warn("Replacing what cannot be read: {}", e.at(path, data).getMessage());
                return null;
            }
        }

        private void create(ZooKeeper zooKeeper) {
            zooKeeper.create(
                    path,
                    wanted.content(),
                    session.acl(),
                    CreateMode.EPHEMERAL,
                    (rc, p, context, name) -> {
                        if (Code.get(rc) == Code.NONODE) {
                            ZooKeeperRequests.createParents(
                                    zooKeeper, path, session.acl(), () -> attempt(zooKeeper), this::trouble);
                        } else {
                            changed(zooKeeper, rc);
                        }
                    },
                    null);
        }

        /** Reads the znode again after every change. This sets the watch and shows which process was faster. */
        private void changed(ZooKeeper zooKeeper, int rc) {
            Code code = Code.get(rc);
            switch (code) {
                case OK, NODEEXISTS, NONODE, BADVERSION -> attempt(zooKeeper);
                default -> trouble(code);
            }
        }

        private void trouble(Code code) {
            trouble(code, path);
        }

        private void trouble(Code code, String where) {
            if (retryOrFail(session, code, where) && !refusalToldOf) {
                refusalToldOf = true;
                LOG.warn(
                        "Cannot announce this node at {}: ZooKeeper refuses with {}; check this process's credentials (handover.zookeeper.password, ZooKeeperAccess) and the ACL of this path",
                        where,
                        code);
            }
        }
    }

    private final class Withdraw extends ZooKeeperOperation<Boolean> {
        Withdraw() {
            super("withdrawal of " + path);
        }

        @Override
        void attempt(ZooKeeper zooKeeper) {
            zooKeeper.exists(
                    path,
                    false,
                    (rc, p, context, stat) -> {
                        Code code = Code.get(rc);
                        if (code == Code.OK && stat.getEphemeralOwner() == zooKeeper.getSessionId()) {
                            zooKeeper.delete(path, -1, (deleted, q, c) -> ended(Code.get(deleted)), null);
                        } else {
                            ended(code);
                        }
                    },
                    null);
        }

        private void ended(Code code) {
            if (transientTrouble(code)) {
                session.again(this, "of " + code);
            } else {
                complete(true); // deleted, or already that of another process
            }
        }
    }
}
