package dev.handover.replication.voters.internal;

import dev.handover.NodeId;
import dev.handover.replication.register.internal.RegisterMessage;
import dev.handover.replication.register.internal.RegisterMessage.Announced;
import dev.handover.replication.register.internal.RegisterMessage.Here;
import dev.handover.replication.register.internal.RegisterMessage.Members;
import dev.handover.replication.register.internal.VoterList;
import dev.handover.replication.voters.internal.Contact.Address;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which connected processes belong to the cluster that this node's setting means. Node ids do not show that,
 * because clusters share ids and addresses are reused. The identity of a cluster is the id of its store.
 *
 * <ul>
 *   <li><b>V14 Admission:</b> A process of the same store is admitted, and one of another store never. A process
 *       without a store that uses the id of a voter is admitted if it listens at that voter's address
 *   <li><b>V15 Adoption:</b> A node without a store takes the one that most voters of its setting have, or that of a
 *       voter which has admitted it as a voter. Of the voters of the setting, only processes at their
 *       addresses count, also after their connections have ended
 *   <li><b>V16 Orphans:</b> No store is founded after a node with a history but without its voters was connected,
 *       until that node returns without the history. A node that does not vote
 *       stops its groups if most of its voters have another history
 *   <li><b>V17 Rivals:</b> If the list of voters has only a minority of the setting, the other nodes of the setting may
 *       have a store of their own. The node uses its store when each of them has that store, has none, or does not run
 * </ul>
 *
 * <p>Any thread. It has no clock and no thread of its own.
 */
final class ClusterGate {
    /** Receives the decisions, with the lock of the gate held. It must not block. */
    interface Listener {
        void send(NodeId to, RegisterMessage message);

        /** Finds out whether the connected process listens at its address in the setting. May answer at once. */
        void checkAddress(NodeId voter, Consumer<Boolean> isRight);

        /** Closes the connection, so that the process that the setting means can connect. */
        void drop(NodeId peer, String reason);

        void admitted(NodeId peer);

        /** An admitted peer has disconnected, or is no longer admitted. */
        void left(NodeId peer);

        void deliver(NodeId from, RegisterMessage message);

        void changed(Findings findings);

        /** Most voters of the setting have another history than this node (V16). */
        void replaced(List<NodeId> voters);
    }

    /**
     * What keeps this node from its voters.
     *
     * @param objections the voters of the setting that run and are not used, each with the reason. It is empty for a
     *     voter that only waits until most voters answer
     * @param orphans the nodes that prevent a founding (V16)
     */
    record Findings(SortedMap<NodeId, String> objections, List<NodeId> orphans) {
        static final Findings NONE = new Findings(new TreeMap<>(), List.of());

        // Written out, because generating the implicit methods would slow the start.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Findings that && objections.equals(that.objections) && orphans.equals(that.orphans);
        }

        @Override
        public int hashCode() {
            return 31 * objections.hashCode() + orphans.hashCode();
        }
    }

    /** What the node has when it starts. */
    enum Start {
        EMPTY,
        /** Data of groups. */
        WITH_DATA,
        /** An operator allows a founding beside data of groups. */
        NEW_STORE
    }

    /** One is enough to prevent a founding; the others are only named. */
    private static final int MAX_DEPARTED_ORPHANS = 64;

    private final NodeId self;
    private final Voters setting;
    private final List<NodeId> voters;
    private final Start start;
    private final Listener listener;
    private final Map<NodeId, Contact> contacts = new TreeMap<>();
    private final Contact own = new Contact(false);
    private final Set<NodeId> admitted = ConcurrentHashMap.newKeySet();
    /** Voters of the setting at whose address nothing listens. */
    private final Set<NodeId> absent = new HashSet<>();
    /** Voters of the setting whose last process has another store, or another history of a group. */
    private final Set<NodeId> foreign = new HashSet<>();
    /** Voters of the setting under whose id a process from another address has connected last. */
    private final Set<NodeId> impostors = new HashSet<>();

    /**
     * The last process that was found at each voter's address, while this node has no store. Voters that know this node
     * at another address close each connection after a round trip, so most of them may never be connected at once.
     */
    private final Map<NodeId, Contact> lastLocated = new TreeMap<>();

    /** Nodes that prevented a founding when their connections ended. Their history is still on their disks. */
    private final Set<NodeId> departedOrphans = new HashSet<>();

    private volatile boolean usable;
    private boolean open;
    private boolean replaced;
    private boolean looking;
    private boolean lookAgain;
    private Introduction introduction = new Introduction(null, false);
    private Findings findings = Findings.NONE;

    ClusterGate(NodeId self, Voters setting, Start start, Listener listener) {
        this.self = self;
        this.setting = setting;
        this.start = start;
        this.listener = listener;
        voters = setting.nodes(self);
        usable = self.isTool(); // it runs no group
        own.address = Address.RIGHT;
        own.introduced = true;
        own.admitted = true;
        contacts.put(self, own);
        admitted.add(self);
    }

    /**
     * Begins to admit peers.
     *
     * @param recorded the list in the file of this node's voter; null if there is none
     */
    synchronized void open(@Nullable VoterList recorded) {
        open = true;
        own.store = recorded == null ? own.store : recorded.store();
        introduce(introduction());
        reevaluate();
    }

    /** Returns whether the peer is admitted. Takes no lock if it is. */
    boolean admits(NodeId peer) {
        if (admitted.contains(peer)) {
            return true;
        }
        synchronized (this) {
            Contact contact = contacts.get(peer);
            if (contact != null && !contact.active) { // it may have sent nothing about its store
                contact.active = true;
                reevaluate();
            }
            return admitted.contains(peer);
        }
    }

    /** Returns whether this node may read and change registers (V17). */
    boolean isUsable() {
        return usable;
    }

    /**
     * Notes a new connection.
     *
     * @param hasHistory whether the peer's greeting names a history. It counts until the peer introduces itself
     */
    synchronized void connected(NodeId peer, boolean hasHistory) {
        rememberOrphan(peer);
        revoke(peer, contacts.put(peer, new Contact(hasHistory)));
        absent.remove(peer);
        if (open) {
            listener.send(peer, introduction.toMessage());
        }
        reevaluate();
    }

    synchronized void disconnected(NodeId peer) {
        rememberOrphan(peer);
        revoke(peer, contacts.remove(peer));
        reevaluate();
    }

    /** V16. With a new store, the operator has stopped the node so that the founding can proceed. */
    private void rememberOrphan(NodeId peer) {
        if (start != Start.NEW_STORE
                && departedOrphans.size() < MAX_DEPARTED_ORPHANS
                && orphans().contains(peer)) {
            departedOrphans.add(peer);
        }
    }

    /** Notes that no process listens at the address of this node. */
    synchronized void refused(NodeId peer) {
        lastLocated.remove(peer);
        if (voters.contains(peer) && !contacts.containsKey(peer) && absent.add(peer)) {
            foreign.remove(peer);
            reevaluate();
        }
    }

    /** Notes that the process at the address of this voter has another history of one of this node's groups. */
    synchronized void hasOtherHistory(NodeId voter) {
        if (voters.contains(voter) && !admitted.contains(voter) && foreign.add(voter)) {
            absent.remove(voter);
            reevaluate();
        }
    }

    /**
     * Passes a message on if its sender is admitted.
     *
     * @throws IllegalArgumentException if it is a malformed introduction
     */
    void received(NodeId from, RegisterMessage message) {
        Introduction introduced = Introduction.of(message);
        if (introduced != null
                || message instanceof Here
                || message instanceof Members
                || message instanceof Announced) {
            describes(from, message, introduced);
        } else if (admits(from)) {
            listener.deliver(from, message);
        }
    }

    private synchronized void describes(NodeId from, RegisterMessage message, @Nullable Introduction introduced) {
        Contact contact = contacts.get(from);
        if (contact == null) {
            return; // its connection has ended
        }
        contact.active = true;
        contact.introduced |= !(message instanceof Members);
        if (introduced != null) {
            contact.store = introduced.store() == null ? contact.store : introduced.store();
            contact.orphan = introduced.orphan();
            departedOrphans.remove(from);
        } else {
            contact.keep(message);
        }
        if (message instanceof Here here && here.list() != null) {
            contact.store = here.list().store();
        }
        reevaluate();
    }

    private synchronized void checked(NodeId voter, Contact contact, boolean isRight) {
        contact.address = isRight ? Address.RIGHT : Address.WRONG;
        if (isRight && own.store == null) {
            lastLocated.put(voter, contact);
        } else {
            lastLocated.remove(voter);
        }
        reevaluate();
    }

    // ---- decisions

    /** Repeats its work if the listener has called back. */
    private void reevaluate() {
        lookAgain = true;
        if (looking || !open) {
            return;
        }
        looking = true;
        try {
            while (lookAgain) {
                lookAgain = false;
                decide();
            }
        } finally {
            looking = false;
        }
    }

    private void decide() {
        if (own.store == null) {
            own.store = adoptable();
        }
        Introduction next = introduction();
        if (!next.equals(introduction)) {
            introduce(next);
        }
        Map<NodeId, Contact> all = new TreeMap<>(contacts);
        all.forEach(this::judge);
        if (!usable && hasNoRival()) {
            usable = true;
            all.values().forEach(contact -> contact.pending.putAll(contact.state));
        }
        Findings now = new Findings(objections(), orphans());
        if (!now.equals(findings)) { // before the messages that would complete a founding
            findings = now;
            listener.changed(now);
        }
        all.forEach(this::pass);
        if (!replaced && own.store != null && !voters.contains(self) && foreign.size() > voters.size() / 2) {
            replaced = true;
            listener.replaced(foreign.stream().sorted().toList());
        }
        replaced &= foreign.size() > voters.size() / 2;
    }

    /** V15: returns the store that this node may take; null if there is none. */
    private @Nullable UUID adoptable() {
        List<Contact> located = new ArrayList<>();
        for (NodeId voter : voters) {
            Contact contact = lastKnown(voter);
            if (contact != null && contact.address == Address.RIGHT && contact.store != null) {
                located.add(contact);
            }
        }
        for (Contact one : located) {
            if (located.stream()
                            .filter(other -> Objects.equals(one.store, other.store))
                            .count()
                    > voters.size() / 2) {
                return one.store;
            }
        }
        for (Contact one : located) {
            Here here = one.here();
            if (here != null && List.of(here.setting().split(",", -1)).contains(self.value())) {
                return one.store;
            }
        }
        return voters.contains(self) ? storeOfPredecessor() : null;
    }

    /** Returns the voter's contact, or an earlier one that was at its address unless the present one contradicts it. */
    private @Nullable Contact lastKnown(NodeId voter) {
        Contact present = contacts.get(voter);
        Contact last = lastLocated.get(voter);
        boolean stillHolds = last != null
                && (present == null
                        || present.address == Address.CHECKING && Objects.equals(present.store, last.store));
        return stillHolds ? last : present;
    }

    /** Returns the store of a voter that the setting no longer names, and that waits for its successors (V10). */
    private @Nullable UUID storeOfPredecessor() {
        String wanted = String.join(",", voters.stream().map(NodeId::value).toList());
        for (Map.Entry<NodeId, Contact> one : contacts.entrySet()) {
            Contact contact = one.getValue();
            Here here = contact.here();
            if (!voters.contains(one.getKey())
                    && contact.store != null
                    && contact.orphan
                    && here != null
                    && here.setting().equals(wanted)) {
                return contact.store;
            }
        }
        return null;
    }

    private Introduction introduction() {
        int kin = 0;
        for (NodeId voter : voters) {
            kin += hasOwnStore(contacts.get(voter)) ? 1 : 0;
        }
        boolean hasHistory = !self.isTool() && (own.store != null || start == Start.WITH_DATA);
        return new Introduction(own.store, hasHistory && kin <= voters.size() / 2);
    }

    private void introduce(Introduction next) {
        introduction = next;
        for (NodeId peer : List.copyOf(contacts.keySet())) {
            if (!peer.equals(self)) {
                listener.send(peer, next.toMessage());
            }
        }
    }

    private boolean hasOwnStore(@Nullable Contact contact) {
        return contact != null && contact.store != null && contact.store.equals(own.store);
    }

    private boolean hasOtherStore(Contact contact) {
        return contact.store != null && own.store != null && !contact.store.equals(own.store);
    }

    /** V14: admits the peer, or keeps it out. */
    private void judge(NodeId peer, Contact contact) {
        boolean isVoter = voters.contains(peer);
        if (contact == own || contact.dropped || contacts.get(peer) != contact) {
            return;
        }
        if (isVoter
                && contact.address == Address.UNCHECKED
                && !hasOwnStore(contact)
                && (contact.active || own.store == null)) {
            contact.address = Address.CHECKING;
            listener.checkAddress(peer, isRight -> checked(peer, contact, isRight));
        }
        if (hasOwnStore(contact) || contact.store == null && (!isVoter || contact.address == Address.RIGHT)) {
            admit(peer, contact);
            return;
        }
        revoke(peer, contact);
        if (contact.address == Address.WRONG) {
            impostors.add(peer);
            drop(
                    peer,
                    contact,
                    "node " + self + " does not find this process at " + setting.addressOf(peer)
                            + ", the address of " + peer + " in its voters setting. One of the two belongs to another"
                            + " cluster, or this address is wrong or cannot be reached from " + self);
        } else if (contact.address == Address.RIGHT) {
            impostors.remove(peer);
            if (hasOtherStore(contact)) {
                foreign.add(peer);
            }
        } else if (!isVoter && hasOtherStore(contact) && !contact.orphan && !peer.isTool()) {
            drop(
                    peer,
                    contact,
                    "the nodes " + self + " and " + peer + " belong to clusters that were founded"
                            + " separately. Correct the voters setting that has the address of the other cluster's node");
        }
    }

    private void admit(NodeId peer, Contact contact) {
        if (!contact.admitted) {
            contact.admitted = true;
            contact.pending.putAll(contact.state);
            foreign.remove(peer);
            impostors.remove(peer);
            listener.admitted(peer);
            admitted.add(peer);
        }
    }

    private void revoke(NodeId peer, @Nullable Contact contact) {
        if (contact != null && contact.admitted) {
            contact.admitted = false;
            admitted.remove(peer);
            listener.left(peer);
        }
    }

    private void drop(NodeId peer, Contact contact, String reason) {
        contact.dropped = true;
        listener.drop(peer, reason);
    }

    /** Passes on what an admitted peer has reported. Only this cluster's voters can name its members. */
    private void pass(NodeId peer, Contact contact) {
        for (RegisterMessage message : List.copyOf(contact.pending.values())) {
            boolean trusted = !(message instanceof Members) || hasOwnStore(contact) || contact.address == Address.RIGHT;
            if (contact.admitted && trusted) {
                contact.pending.remove(message.getClass());
                listener.deliver(peer, message);
            }
        }
    }

    /** V17: returns whether no other store can serve nodes with this setting. */
    private boolean hasNoRival() {
        List<VoterList> lists = lists();
        return !lists.isEmpty()
                && (voters.stream().allMatch(this::isNoRival) || lists.stream().anyMatch(this::hasMostOfSetting));
    }

    private boolean hasMostOfSetting(VoterList list) {
        return voters.stream().filter(voter -> list.seat(voter).isPresent()).count() > voters.size() / 2;
    }

    /** Returns the lists that voters of this store have reported. */
    private List<VoterList> lists() {
        List<VoterList> lists = new ArrayList<>();
        for (Contact contact : contacts.values()) {
            Here here = contact.here();
            if (hasOwnStore(contact) && here != null && here.list() != null) {
                lists.add(here.list());
            }
        }
        return lists;
    }

    private boolean isNoRival(NodeId voter) {
        Contact contact = contacts.get(voter);
        return contact == null ? absent.contains(voter) : contact.admitted && contact.introduced;
    }

    /** V16: returns the nodes whose history a new store would lack. */
    private List<NodeId> orphans() {
        if (own.store != null) {
            return List.of();
        }
        Set<NodeId> orphans = new TreeSet<>(departedOrphans);
        for (Map.Entry<NodeId, Contact> one : contacts.entrySet()) {
            Contact contact = one.getValue();
            if (contact.orphan
                    && (contact.store != null || start != Start.NEW_STORE)
                    && !voters.contains(one.getKey())) { // a voter reports its own data (V9)
                orphans.add(one.getKey());
            }
        }
        return List.copyOf(orphans);
    }

    private SortedMap<NodeId, String> objections() {
        SortedMap<NodeId, String> all = new TreeMap<>();
        List<VoterList> lists = usable ? List.of() : lists();
        Set<UUID> stores = new HashSet<>();
        for (NodeId voter : voters) {
            Contact contact = contacts.get(voter);
            if (contact != null && contact.store != null) {
                stores.add(contact.store);
            }
        }
        for (NodeId voter : voters) {
            Contact contact = contacts.get(voter);
            boolean waits =
                    own.store == null && contact != null && contact.address == Address.RIGHT && contact.store != null;
            if (impostors.contains(voter)) {
                all.put(voter, VoterReasons.impostor(setting.addressOf(voter)));
            } else if (foreign.contains(voter) || waits && stores.size() > 1) {
                all.put(voter, VoterReasons.OTHER_CLUSTER);
            } else if (waits) {
                all.put(voter, "");
            } else if (!lists.isEmpty() && !isNoRival(voter)) {
                all.put(voter, VoterReasons.possibleRival(lists.get(0)));
            }
        }
        return all;
    }
}
