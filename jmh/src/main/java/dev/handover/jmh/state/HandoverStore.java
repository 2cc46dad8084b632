package dev.handover.jmh.state;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.examples.harness.LocalSecret;
import dev.handover.jmh.copies.Copies;
import dev.handover.jmh.process.BuilderSettings;
import dev.handover.jmh.process.Ports;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.Consistency;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** {@link SharedState} on one node. */
final class HandoverStore implements Store {
    private static final GroupId GROUP = GroupId.of("shared");
    private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(1);

    private final HaNode node;
    private final SharedState shared;
    private final SharedMap<String, String> map;
    private final int replicas;

    /** Starts the node. The settings are those of {@link BuilderSettings}. */
    HandoverStore(HaNode.Builder builder, Place place, List<String> settings) {
        replicas = Place.copiesOf(place.instances());
        BuilderSettings.apply(settings, builder);
        node = builder.start();
        shared = SharedState.join(node);
        map = shared.map("map");
    }

    static HaNode.Builder disposable(Place place) {
        return HaNode.builder()
                .database(Database.ofThisInstance().at(place.serverPort()), "benchmark")
                .transport(NettyTransport.builder(Ports.HOST, place.port())
                        .secret(LocalSecret.VALUE)
                        .build())
                .temporaryDirectory(place.data());
    }

    static HaNode.Builder voter(Place place) {
        StringJoiner voters = new StringJoiner(",");
        for (int i = 0; i < Place.MEMBERS; i++) {
            voters.add("n" + i + "=" + place.address(i));
        }
        return HaNode.builder(NodeId.of("n" + place.self()))
                .voters(voters.toString())
                .transport(NettyTransport.builder(Ports.HOST, place.port())
                        .secret(LocalSecret.VALUE)
                        .build())
                .dataDirectory(place.data());
    }

    @Override
    public void put(String key, String value) {
        map.put(key, value);
    }

    @Override
    public @Nullable String get(String key) {
        return map.get(key);
    }

    @Override
    public @Nullable String getLocal(String key) {
        return map.view(Consistency.LOCAL).get(key);
    }

    @Override
    public long add(long delta) {
        return shared.counter("counter").add(delta);
    }

    @Override
    public void compute(String key, UnaryOperator<@Nullable String> function) {
        map.compute(key, function);
    }

    @Override
    public void lockAndUnlock(String name) {
        Objects.requireNonNull(shared.tryLock(name, LOCK_TIMEOUT), "the lock was not granted within a minute")
                .close();
    }

    @Override
    public boolean leads() {
        return status().role().leads();
    }

    @Override
    public Copies copies() {
        return Copies.of(status());
    }

    @Override
    public boolean isRedundant() {
        return copies().areAll(replicas);
    }

    private GroupStatus status() {
        return node.status(GROUP).orElseThrow();
    }
}
