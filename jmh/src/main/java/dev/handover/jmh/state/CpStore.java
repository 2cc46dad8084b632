package dev.handover.jmh.state;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.cp.CPMember;
import com.hazelcast.cp.CPSubsystem;
import com.hazelcast.cp.CPSubsystemManagementService;
import com.hazelcast.cp.IAtomicLong;
import com.hazelcast.cp.IAtomicReference;
import com.hazelcast.cp.internal.RaftService;
import com.hazelcast.cp.internal.raft.impl.RaftNode;
import com.hazelcast.cp.lock.FencedLock;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Hazelcast's CP subsystem, which is Raft in memory. Its map is not part of the free edition, so each key is an {@code
 * IAtomicReference} of the default group.
 */
final class CpStore implements Store {
    private final HazelcastInstance member;
    private final CPSubsystem cp;
    private final IAtomicLong counter;
    private final Map<String, IAtomicReference<@Nullable String>> entries = new ConcurrentHashMap<>();
    private final Map<String, FencedLock> locks = new ConcurrentHashMap<>();

    CpStore(Place place) throws InterruptedException {
        Config config = HazelcastConfigs.onLoopback(place);
        config.getCPSubsystemConfig().setCPMemberCount(Place.MEMBERS);
        // A periodic transfer of the leadership to a killed member, which is then removed, blocks the group for good.
        config.setProperty("hazelcast.raft.leadership.rebalance.period", Long.toString(TimeUnit.DAYS.toSeconds(1)));
        member = Hazelcast.newHazelcastInstance(config);
        cp = member.getCPSubsystem();
        CPSubsystemManagementService management = cp.getCPSubsystemManagementService();
        if (!management.awaitUntilDiscoveryCompleted(2, TimeUnit.MINUTES)) {
            throw new IllegalStateException("the CP members have not found each other within two minutes");
        }
        if (management.getLocalCPMember() == null) {
            replaceKilledMember(management);
        }
        counter = cp.getAtomicLong("counter");
    }

    /** A restarted process has lost its Raft state, so it can only join as a new CP member. */
    private void replaceKilledMember(CPSubsystemManagementService management) {
        for (CPMember old : management.getCPMembers().toCompletableFuture().join()) {
            if (old.getAddress().equals(member.getCluster().getLocalMember().getAddress())) {
                management.removeCPMember(old.getUuid()).toCompletableFuture().join();
            }
        }
        management.promoteToCPMember().toCompletableFuture().join();
    }

    @Override
    public void put(String key, String value) {
        entry(key).set(value);
    }

    @Override
    public @Nullable String get(String key) {
        return entry(key).get();
    }

    @Override
    public long add(long delta) {
        return counter.addAndGet(delta);
    }

    @Override
    public void compute(String key, UnaryOperator<@Nullable String> function) {
        String old = get(key);
        while (!entry(key).compareAndSet(old, function.apply(old))) {
            old = get(key);
        }
    }

    @Override
    public void lockAndUnlock(String name) {
        FencedLock lock = lock(name);
        lock.lock();
        lock.unlock();
    }

    @Override
    public boolean leads() {
        RaftNode node = raftNode();
        return node != null && node.getLocalMember().equals(node.getLeader());
    }

    @Override
    public boolean isRedundant() {
        RaftNode node = raftNode();
        return node != null
                && node.getLeader() != null
                && node.getCommittedMembers().size() == Place.MEMBERS;
    }

    /** Returns this member's node of the default group. No public API says who leads a group. */
    private @Nullable RaftNode raftNode() {
        RaftService raft = ((HazelcastInstanceProxy) member)
                .getOriginal()
                .node
                .getNodeEngine()
                .getService(RaftService.SERVICE_NAME);
        return raft.getRaftNode(lock("any").getGroupId());
    }

    private IAtomicReference<@Nullable String> entry(String key) {
        return entries.computeIfAbsent(key, cp::getAtomicReference);
    }

    private FencedLock lock(String name) {
        return locks.computeIfAbsent(name, cp::getLock);
    }
}
