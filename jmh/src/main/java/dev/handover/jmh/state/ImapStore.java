package dev.handover.jmh.state;

import com.hazelcast.config.Config;
import com.hazelcast.config.NearCacheConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Hazelcast's {@code IMap} with its default of one synchronous backup. The local copy is a near cache. */
final class ImapStore implements Store {
    private final int instances;
    private final HazelcastInstance member;
    private final IMap<String, String> map;
    private final IMap<String, String> cached;
    private final IMap<String, Long> counters;

    /** Starts the member. Waits for all others, as the first start of Handover does. */
    ImapStore(Place place) throws InterruptedException {
        instances = place.instances();
        Config config = HazelcastConfigs.onLoopback(place);
        config.getMapConfig("cached").setNearCacheConfig(new NearCacheConfig().setCacheLocalEntries(true));
        member = Hazelcast.newHazelcastInstance(config);
        while (!hasAllMembers()) { // the parent limits the time of a start
            Thread.sleep(5);
        }
        map = member.getMap("map");
        cached = member.getMap("cached");
        counters = member.getMap("counters");
    }

    @Override
    public void put(String key, String value) {
        map.set(key, value);
    }

    @Override
    public @Nullable String get(String key) {
        return map.get(key);
    }

    @Override
    public @Nullable String getLocal(String key) {
        String value = cached.get(key);
        if (value == null) { // only before the measurement
            value = map.get(key);
            cached.set(key, value);
        }
        return value;
    }

    @Override
    public long add(long delta) {
        return counters.executeOnKey("counter", entry -> {
            entry.setValue(Objects.requireNonNullElse(entry.getValue(), 0L) + delta);
            return entry.getValue();
        });
    }

    @Override
    public void compute(String key, UnaryOperator<@Nullable String> function) {
        map.compute(key, (same, old) -> function.apply(old));
    }

    @Override
    public void lockAndUnlock(String name) {
        map.lock(name);
        map.unlock(name);
    }

    /** Returns whether this is the oldest member, which assigns the partitions. */
    @Override
    public boolean leads() {
        return member.getCluster().getMembers().iterator().next().localMember();
    }

    @Override
    public boolean isRedundant() {
        return hasAllMembers() && member.getPartitionService().isClusterSafe();
    }

    private boolean hasAllMembers() {
        return member.getCluster().getMembers().size() == instances;
    }
}
