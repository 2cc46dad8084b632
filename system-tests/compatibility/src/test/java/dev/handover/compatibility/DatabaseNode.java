package dev.handover.compatibility;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import dev.handover.GroupId;
import dev.handover.Role;
import dev.handover.archive.ArchiveStores;
import dev.handover.leadership.Leadership;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.GroupLeadership;
import dev.handover.replication.HaNode;
import dev.handover.replication.typed.Codec;
import dev.handover.shared.SharedLock;
import dev.handover.shared.SharedState;
import dev.handover.spring.cache.SharedCacheManager;
import dev.handover.spring.internal.serialization.FilteredSerialization;
import dev.handover.spring.session.SharedSessionRepository;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.session.Session;
import org.springframework.util.unit.DataSize;

/** A {@link DatabaseInstance} with the classes of the class loader that has loaded it. */
final class DatabaseNode implements DatabaseInstance {
    private static final GroupId SHARED = GroupId.of("shared");
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /** The stored sessions and values must still be there in many years. */
    private static final Duration LIFE = Duration.ofDays(36_500);

    private final HaNode node;
    private final SharedState shared;
    private final GroupLeadership job;
    private final SharedSessionRepository sessions;
    private final Cache cache;

    DatabaseNode(DataSource database, Path directory) throws ReflectiveOperationException {
        this(HaNode.builder(), database, directory);
    }

    /** @param archive the directory of an archive, which is then the only setting; null for none */
    DatabaseNode(DataSource database, Path directory, boolean writesThrough, Path archive)
            throws ReflectiveOperationException, IOException {
        this(
                archive == null
                        ? HaNode.builder().writeThrough(writesThrough)
                        : HaNode.builder()
                                .archive(ArchiveStores.open(archive.toUri().toString())),
                database,
                directory);
    }

    /** @param builder may have settings that the releases lack, and that this class therefore cannot name */
    DatabaseNode(HaNode.Builder builder, DataSource database, Path directory) throws ReflectiveOperationException {
        node = builder.database(database, "shop")
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .temporaryDirectory(directory)
                .storeLease(Duration.ofSeconds(5))
                .failureTimeout(Duration.ofSeconds(2)) // also on a busy machine
                .commandTimeout(Duration.ofSeconds(20))
                .start();
        job = node.leadership("job");
        shared = SharedState.join(node);
        sessions = new SharedSessionRepository(shared, serialization());
        sessions.setDefaultMaxInactiveInterval(LIFE);
        SharedCacheManager caches = new SharedCacheManager(shared, serialization());
        caches.setDefaults(1 << 20, LIFE);
        cache = caches.getCache("prices");
    }

    /** Returns the codec of the starter. It is internal, and its lists of settings differ between releases. */
    private static Codec<Object> serialization() throws ReflectiveOperationException {
        Constructor<?> constructor = FilteredSerialization.class.getConstructors()[0];
        Object[] arguments = new Object[constructor.getParameterCount()];
        Arrays.fill(arguments, List.of());
        arguments[0] = DatabaseNode.class.getClassLoader();
        return (FilteredSerialization) constructor.newInstance(arguments);
    }

    /** Returns one of the keys that Spring makes of a method's arguments. */
    private static Object key(long number) {
        if (number < 0) {
            return DataSize.ofBytes(number);
        }
        return number % 3 == 0 ? number : number % 3 == 1 ? "key " + number : new SimpleKey("article", number);
    }

    @Override
    public String write() {
        long number = shared.counter("writes").add(1);
        shared.map("entries").put("key " + number, "value " + number);
        cache.put(key(number), "value " + number);
        Session session = sessions.createSession();
        session.setAttribute("number", "value " + number);
        session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "user " + number);
        sessions.save(session);
        return session.getId();
    }

    @Override
    public long count() {
        return shared.counter("writes").get();
    }

    @Override
    public String entry(long number) {
        return shared.map("entries").get("key " + number);
    }

    @Override
    public String cached(long number) {
        shared.transaction().get(shared.map("entries"), "any"); // brings the whole copy up to date, not only a key
        return cache.get(key(number), String.class);
    }

    @Override
    public void cache(long number, String value) {
        cache.put(key(number), value);
    }

    @Override
    public void evict(long number) {
        cache.evict(key(number));
    }

    @Override
    public String session(String id) {
        Session session = sessions.findById(id);
        return session == null ? null : session.getAttribute("number");
    }

    @Override
    public int sessionsOfUser(long number) {
        return sessions.findByPrincipalName("user " + number).size();
    }

    @Override
    public void logOut(String id) {
        sessions.deleteById(id);
    }

    @Override
    public long nextToken() {
        try (SharedLock lock = shared.tryLock("billing", LIMIT)) {
            return lock.token();
        }
    }

    @Override
    public long jobEpoch() {
        return job.current() instanceof Leadership.Leading leading ? leading.epoch() : 0;
    }

    @Override
    public int inSync() {
        return node.status(SHARED).orElseThrow().configuration().inSync().size();
    }

    @Override
    public boolean leads() {
        return node.status(SHARED).orElseThrow().role() == Role.LEADER;
    }

    @Override
    public void handOver() throws Exception {
        node.log(SHARED).orElseThrow().handOver().get(LIMIT.toSeconds(), SECONDS);
    }

    @Override
    public void snapshot() throws Exception {
        node.log(SHARED).orElseThrow().snapshot().get(LIMIT.toSeconds(), SECONDS);
    }

    @Override
    public void close() {
        sessions.close();
        node.close();
    }
}
