package dev.handover.election.zookeeper;

import static dev.handover.coordination.ConfigurationStore.NOT_EXISTING;
import static dev.handover.election.zookeeper.Samples.A;
import static dev.handover.election.zookeeper.Samples.configuration;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.GroupId;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.StoreRefusedException;
import dev.handover.election.LeaderElection;
import dev.handover.election.zookeeper.internal.AccessLists;
import dev.handover.election.zookeeper.internal.CuratorSettings;
import dev.handover.election.zookeeper.internal.QuietZooKeeperFactory;
import dev.handover.leadership.Leadership;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.imps.DefaultACLProvider;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Credentials and access lists, on a real server. */
@Timeout(60)
@Tag(Tier.SYSTEM)
class ZooKeeperAccessTest {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final ZooKeeperAccess ORDERS = ZooKeeperAccess.digest("orders", "secret");

    @TempDir
    static Path directory;

    private static ServerProcess server;

    @BeforeAll
    static void start() throws Exception {
        server = new ServerProcess(directory);
    }

    @AfterAll
    static void stop() throws Exception {
        server.kill();
    }

    private static ZooKeeperConfigurationStore store(String cluster, ZooKeeperAccess access) {
        return ZooKeeperConfigurationStore.builder(server.connectString())
                .cluster(cluster)
                .access(access)
                .build();
    }

    private static void found(ConfigurationStore store) throws Exception {
        assertThat(Await.get(store.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A))))
                .isInstanceOf(CasOutcome.Applied.class);
        Await.get(store.recordBoot(GROUP, A, 1));
        Await.get(store.records().compareAndSet("live", NOT_EXISTING, new byte[] {1}));
        Await.get(store.membership().announce(Samples.member("a", 7101)));
    }

    private static void assertRefused(CompletableFuture<?> future) {
        assertThatThrownBy(() -> Await.get(future))
                .cause()
                .isInstanceOf(IOException.class)
                .hasMessageContaining("NOAUTH at ")
                .hasMessageContaining("ZooKeeperAccess");
    }

    @Test
    void shouldLetOnlyItsUserUseWhatAStoreHasCreated() throws Exception {
        try (ZooKeeperConfigurationStore first = store("closed", ORDERS);
                ZooKeeperConfigurationStore second = store("closed", ORDERS)) {
            found(first);
            assertThat(Await.get(second.read(GROUP))).isPresent();
            assertThat(Await.get(second.recordBoot(GROUP, A, 2))).isEqualTo(1);
        }
        for (ZooKeeperAccess wrong : List.of(ZooKeeperAccess.OPEN, ZooKeeperAccess.digest("orders", "Secret"))) {
            try (ZooKeeperConfigurationStore stranger = store("closed", wrong)) {
                assertRefused(stranger.read(GROUP));
                assertRefused(stranger.compareAndSet(GROUP, 0, configuration(2, A)));
                assertRefused(stranger.recordBoot(GROUP, A, 3));
                assertRefused(stranger.groups());
                assertRefused(stranger.records().read("live"));
                assertRefused(stranger.records().compareAndSet("other", NOT_EXISTING, new byte[] {1}));
            }
        }
    }

    @Test
    void shouldTakeServersCredentialsAndAccessListFromTheApplicationsClient() throws Exception {
        try (CuratorFramework client = curator()
                .authorization(ORDERS.credentials())
                .aclProvider(new DefaultACLProvider() {
                    @Override
                    public List<ACL> getAclForPath(String path) {
                        return path.equals("/curated") ? ORDERS.acl() : getDefaultAcl();
                    }
                })
                .build()) {
            assertThatThrownBy(ZooKeeperConfigurationStore.builder(client)::build)
                    .hasMessageContaining("start it");
            client.start();
            try (var store = ZooKeeperConfigurationStore.builder(client.usingNamespace("shop"))
                            .cluster("curated")
                            .build();
                    var same = store("curated", ORDERS);
                    var stranger = store("curated", ZooKeeperAccess.OPEN)) {
                found(store);
                assertThat(Await.get(same.read(GROUP))).isPresent();
                assertRefused(stranger.read(GROUP));
            }
            assertThat(client.getChildren().forPath("/curated")).contains("groups");
        }
    }

    @Test
    void shouldMakeANewClusterPrivateWithTheLoginOfTheApplicationsClient() throws Exception {
        try (CuratorFramework client =
                curator().authorization(ORDERS.credentials()).build()) {
            client.start();
            try (var store = ZooKeeperConfigurationStore.builder(client)
                            .cluster("login")
                            .build();
                    var tool = store("login", ORDERS);
                    var stranger = store("login", ZooKeeperAccess.OPEN)) {
                found(store);
                assertThat(Await.get(tool.read(GROUP))).isPresent();
                assertRefused(stranger.read(GROUP));
                assertRefused(stranger.records().read("live"));
            }
        }
    }

    @Test
    void shouldNotLockOutTheRunningInstancesOfAnOpenCluster() throws Exception {
        try (CuratorFramework client =
                        curator().authorization(ORDERS.credentials()).build();
                var old = store("upgraded", ZooKeeperAccess.OPEN)) {
            client.start();
            found(old);
            try (var store = ZooKeeperConfigurationStore.builder(client)
                    .cluster("upgraded")
                    .build()) {
                assertThat(Await.get(store.records().compareAndSet("new", NOT_EXISTING, new byte[] {1})))
                        .isInstanceOf(RecordOutcome.Applied.class);
                assertThat(Await.get(old.records().read("new"))).isPresent();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldMakeAnElectionPrivateWithTheLoginOfItsClientUnlessItIsOpenAlready(boolean exists) throws Exception {
        String path = "/election-" + exists;
        try (CuratorFramework client =
                curator().authorization(ORDERS.credentials()).build()) {
            client.start();
            if (exists) {
                client.create().forPath(path, new byte[0]);
            }
            try (LeaderElection election =
                    LeaderElection.builder(client, path).candidate("a").start()) {
                Await.until("it leads", election::isLeader);

                for (String znode :
                        ZKUtil.listSubTreeBFS(client.getZookeeperClient().getZooKeeper(), path)) {
                    assertThat(AccessLists.isOpen(client.getACL().forPath(znode)))
                            .as(znode)
                            .isEqualTo(exists);
                }
            }
        }
    }

    @Test
    void shouldNotSendTheCredentialsOfAClientWithTlsInClearText() {
        ZKClientConfig secure = new ZKClientConfig();
        secure.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        try (CuratorFramework client = curator().zkClientConfig(secure).build()) {
            client.start();
            assertThatThrownBy(ZooKeeperConfigurationStore.builder(client)::build)
                    .hasMessageContaining("set tls(");
        }
    }

    @Test
    void shouldRefuseANodeWithoutTheNameOfACluster() throws Exception {
        try (CuratorFramework client = curator().build()) {
            client.start();
            for (var builder : List.of(
                    ZooKeeperConfigurationStore.builder(client),
                    ZooKeeperConfigurationStore.builder(server.connectString()),
                    ZooKeeperConfigurationStore.builder(server.connectString() + "/nameless"))) {
                try (ZooKeeperConfigurationStore store = builder.build()) {
                    assertThatThrownBy(() -> store.forNode(A.node(), "shop"))
                            .isInstanceOf(IllegalArgumentException.class)
                            .hasMessageContaining("cluster(\"handover\")");
                }
            }
        }
        boot(named("/nameless", "")); // leaves the claim of the last release in plain Java
        var upgraded = ZooKeeperConfigurationStore.builder(server.connectString() + "/nameless");
        try (ZooKeeperConfigurationStore store = upgraded.cluster("handover").build()) {
            assertThat(Await.get(store.groups())).containsExactly(GROUP);
        }
        boot(upgraded);
    }

    @Test
    void shouldRefuseTheReplicasOfASecondNamespaceUnlessTheClusterIsNamed() throws Exception {
        try (CuratorFramework client = curator().build()) {
            client.start();
            boot(ofSpring(client.usingNamespace("shop")));
            boot(ofSpring(client.usingNamespace("shop")));

            var billing = ofSpring(client.usingNamespace("billing"));
            assertThatThrownBy(() -> boot(billing))
                    .cause()
                    .isInstanceOf(StoreRefusedException.class)
                    .hasMessageContainingAll("'/shop'", "'/billing'", "handover.cluster");
            boot(billing.cluster("billing"));
            boot(billing.cluster("handover"));
        }
    }

    @Test
    void shouldRefuseASecondNamespaceInTheClusterOfAnApplication() throws Exception {
        try (CuratorFramework client = curator().build()) {
            client.start();
            boot(ZooKeeperConfigurationStore.builder(server.connectString()).cluster("used"));
            var production = ZooKeeperConfigurationStore.builder(client.usingNamespace("production"));
            var staging = ZooKeeperConfigurationStore.builder(client.usingNamespace("staging"));

            assertThat(refusal(ofApplication(production, "used"))).isEmpty();
            assertThat(refusal(production)).isEmpty();
            assertThat(refusal(ofApplication(staging, "used")))
                    .contains("'/production'", "'/staging'", "set it to 'used'");
            assertThat(refusal(ZooKeeperConfigurationStore.builder(client.usingNamespace("staging"))
                            .cluster("used")))
                    .as("a cluster that is named may be shared")
                    .isEmpty();
        }
    }

    @Test
    void shouldAdmitOnlyOneOfTheApplicationsThatStartTogetherInTheDefaultCluster() throws Exception {
        List<String> names = List.of("shop", "payroll", "");
        List<ZooKeeperConfigurationStore> stores =
                names.stream().map(name -> named("/race", name).build()).toList();
        try {
            List<CompletableFuture<String>> claims = stores.stream()
                    .map(store -> store.internals().claimCluster())
                    .toList();
            assertThat(claims).filteredOn(claim -> claim.join().isEmpty()).hasSize(1);
        } finally {
            stores.forEach(ZooKeeperConfigurationStore::close);
        }
    }

    @Test
    void shouldRefuseTheReplicasOfAnotherApplicationUnlessTheClusterIsNamed() throws Exception {
        boot(named("/claimed", "").cluster("handover")); // leaves no claim, as preview 12
        boot(named("/claimed", "shop"));
        boot(named("/claimed", "shop"));

        for (String other : List.of("payroll", "")) {
            assertThatThrownBy(() -> boot(named("/claimed", other)))
                    .cause()
                    .isInstanceOf(StoreRefusedException.class)
                    .hasMessageContainingAll("'shop'", "handover.cluster");
            boot(named("/claimed", other).cluster("handover"));
        }
    }

    @Test
    void shouldLeaveNoClaimOfAnApplicationThatAGroupRefuses() throws Exception {
        boot(named("/older", "shop").cluster("handover")); // leaves no claim, as preview 12

        assertThat(refusal(named("/older", "payroll"))).isEmpty();
        try (ConfigurationStore payroll = named("/older", "payroll").build().forNode(A.node(), "payroll")) {
            assertThatThrownBy(() -> Await.get(payroll.recordBoot(GROUP, A, 1)))
                    .hasMessageContaining("belongs to cluster 'default'");
        }

        boot(named("/older", "shop"));
        assertThat(refusal(named("/older", "payroll"))).contains("belongs to the application 'shop'");
    }

    @Test
    void shouldLeaveNoClaimOfAnApplicationWithAnotherNamespace() throws Exception {
        var shop = named("/spaces", "shop");
        var payroll = named("/spaces", "payroll");
        var older = named("/spaces", "shop").cluster("handover");
        shop.internals().namespace = "shop";
        older.internals().namespace = "shop";
        payroll.internals().namespace = "payroll";
        assertThat(refusal(older)).isEmpty();

        assertThat(refusal(payroll)).contains("Curator namespace");

        assertThat(refusal(shop)).isEmpty();
    }

    @Test
    void shouldLetARenamedApplicationKeepItsGroupsAfterTheStepInTheRefusal() throws Exception {
        boot(named("/renamed", "shop"));
        String path = refusal(named("/renamed", "store")).replaceFirst(".*zkCli.sh: delete ", "");
        assertThat(ProjectFiles.page("operations/zookeeper.md")).contains("delete " + path.replace("/renamed", ""));
        try (CuratorFramework client = curator().build()) {
            client.start();
            client.delete().forPath(path);
        }

        try (ZooKeeperConfigurationStore store = named("/renamed", "store").build()) {
            assertThat(Await.get(store.internals().claimCluster())).isEmpty();
            assertThat(Await.get(store.groups())).containsExactly(GROUP);
        }
        boot(named("/renamed", "store"));
        assertThat(refusal(named("/renamed", "shop"))).contains("belongs to the application 'store'");
    }

    private static ZooKeeperConfigurationStore.Builder ofSpring(CuratorFramework client) {
        var builder = ZooKeeperConfigurationStore.builder(client);
        builder.internals().application = List.of("");
        return builder;
    }

    private static ZooKeeperConfigurationStore.Builder named(String chroot, String application) {
        var builder = ZooKeeperConfigurationStore.builder(server.connectString() + chroot);
        builder.internals().application = List.of(application);
        return builder;
    }

    @Test
    void shouldWarnOfASecondNamespaceInANewClusterThatIsNamed() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(NamespaceClaim.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try (CuratorFramework client = curator().build()) {
            client.start();
            var production = ZooKeeperConfigurationStore.builder(client.usingNamespace("production"));
            var staging = ZooKeeperConfigurationStore.builder(client.usingNamespace("staging"));
            boot(production.cluster("news"));
            boot(production);

            boot(staging.cluster("news"));
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list).singleElement().asString().contains("WARN", "'/production'", "'/staging'");
    }

    private static ZooKeeperConfigurationStore.Builder ofApplication(
            ZooKeeperConfigurationStore.Builder builder, String name) {
        builder.internals().isNamedByApplication = true;
        return builder.cluster(name);
    }

    private static String refusal(ZooKeeperConfigurationStore.Builder builder) throws Exception {
        try (ZooKeeperConfigurationStore store = builder.build()) {
            return Await.get(store.internals().claimCluster());
        }
    }

    /** ZooKeeper does not promise this text, so the test also runs with the oldest supported client. */
    @Test
    void shouldUseTheServerOfAClientWhoseAddressesTheTrackerHasReplaced() throws Exception {
        try (CuratorFramework client = curator().build()) {
            client.start();
            assertThat(client.blockUntilConnected(30, TimeUnit.SECONDS)).isTrue();
            String handle = client.getZookeeperClient().getZooKeeper().toString();

            assertThat(CuratorSettings.withServerOf(handle, "zoo1:2181,zoo2:2181/shop"))
                    .endsWith(server.connectString().replaceFirst(".*:", ":") + ",zoo1:2181,zoo2:2181/shop");
            assertThat(CuratorSettings.withServerOf(handle, server.connectString()))
                    .isEqualTo(server.connectString());
        }
    }

    @Test
    void shouldNameTheTrackerIfTheServersOfAClientDoNotAnswer() throws Exception {
        try (CuratorFramework client =
                curator().connectString("127.0.0.1:" + FreePort.next()).build()) {
            client.start();
            try (var store = ZooKeeperConfigurationStore.builder(client).build()) {
                AtomicReference<String> detail = new AtomicReference<>("");
                store.watchReachability(now -> detail.set(now.detail()));

                Await.until("the remedy is named", () -> detail.get().contains("ensembleTracker(false)"));
            }
        }
    }

    @Test
    void shouldNeedOnlyThePublicInterfaceOfAClientWithAnOpenAccessList() throws Exception {
        try (CuratorFramework client = curator().build()) {
            client.start();
            boot(ZooKeeperConfigurationStore.builder(opaque(client)).cluster("opaque"));
        }
    }

    @Test
    void shouldRefuseAClientThatHidesTheCredentialsForItsAccessList() {
        try (CuratorFramework client = curator()
                .authorization(ORDERS.credentials())
                .aclProvider(new DefaultACLProvider() {
                    @Override
                    public List<ACL> getAclForPath(String path) {
                        return ORDERS.acl();
                    }
                })
                .build()) {
            client.start();
            assertThatThrownBy(ZooKeeperConfigurationStore.builder(opaque(client))::build)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContainingAll("cannot copy", "set access(ZooKeeperAccess)");
        }
    }

    /** Returns a view that has none of Curator's fields. */
    private static CuratorFramework opaque(CuratorFramework client) {
        return (CuratorFramework) Proxy.newProxyInstance(
                CuratorFramework.class.getClassLoader(),
                new Class<?>[] {CuratorFramework.class},
                (proxy, method, arguments) -> method.invoke(client, arguments));
    }

    private static void boot(ZooKeeperConfigurationStore.Builder builder) throws Exception {
        try (ConfigurationStore store = builder.build().forNode(A.node(), "default")) {
            Await.get(store.recordBoot(GROUP, A, 1));
        }
    }

    private static CuratorFrameworkFactory.Builder curator() {
        return CuratorFrameworkFactory.builder()
                .connectString(server.connectString())
                .zookeeperFactory(new QuietZooKeeperFactory())
                .retryPolicy(new RetryOneTime(100));
    }

    /** The steps of docs/operations/zookeeper-security.md. */
    @Test
    void shouldCloseARunningClusterStepByStep() throws Exception {
        ZooKeeperAccess authenticatedOnly = ORDERS.withAcl("world:anyone:cdrwa");
        try (ZooKeeperConfigurationStore old = store("rolling", ZooKeeperAccess.OPEN)) {
            found(old);
            try (ZooKeeperConfigurationStore between = store("rolling", authenticatedOnly)) {
                Await.get(between.records().compareAndSet("between", NOT_EXISTING, new byte[] {1}));
                assertThat(Await.get(old.records().read("between"))).isPresent();
            }
        }
        try (ZooKeeperConfigurationStore between = store("rolling", authenticatedOnly);
                ZooKeeperConfigurationStore closed = store("rolling", ORDERS)) {
            Await.get(closed.records().compareAndSet("closed", NOT_EXISTING, new byte[] {1}));
            assertThat(Await.get(between.records().read("closed"))).isPresent();
            setAclRecursively("/rolling", ZooDefs.Ids.CREATOR_ALL_ACL, "secret");
            assertThat(Await.get(between.read(GROUP))).isPresent();
            assertThat(Await.get(closed.read(GROUP))).isPresent();
        }
        try (ZooKeeperConfigurationStore old = store("rolling", ZooKeeperAccess.OPEN)) {
            assertRefused(old.read(GROUP));
        }
    }

    /**
     * The steps of docs/operations/zookeeper-security.md. In each restart, instances use what the others have created.
     */
    @Test
    void shouldChangeThePasswordStepByStep() throws Exception {
        ZooKeeperAccess changed = ZooKeeperAccess.digest("orders", "changed");
        List<ACL> both = ORDERS.withAcl(entry("secret"), entry("changed")).acl();

        shareRecords(ORDERS, ORDERS.withAcl(both), "first");
        setAclRecursively("/password", both, "secret");
        shareRecords(ORDERS.withAcl(both), changed.withAcl(both), "second");
        shareRecords(changed.withAcl(both), changed, "third");
        setAclRecursively("/password", changed.withAcl(entry("changed")).acl(), "changed");

        try (ZooKeeperConfigurationStore old = store("password", ORDERS);
                ZooKeeperConfigurationStore present = store("password", changed)) {
            assertRefused(old.records().read("first"));
            assertThat(Await.get(present.records().read("first"))).isPresent();
        }
    }

    private void shareRecords(ZooKeeperAccess before, ZooKeeperAccess after, String name) throws Exception {
        try (ZooKeeperConfigurationStore one = store("password", before);
                ZooKeeperConfigurationStore other = store("password", after)) {
            Await.get(one.records().compareAndSet(name, NOT_EXISTING, new byte[] {1}));
            Await.get(other.records().compareAndSet(name + "-back", NOT_EXISTING, new byte[] {1}));
            assertThat(Await.get(other.records().read(name))).isPresent();
            assertThat(Await.get(one.records().read(name + "-back"))).isPresent();
        }
    }

    private static String entry(String password) throws Exception {
        return "digest:" + DigestAuthenticationProvider.generateDigest("orders:" + password) + ":cdrwa";
    }

    @Test
    void shouldAdoptTheAccessListOfNodesWithAnotherLogin() throws Exception {
        ZooKeeperAccess ofNodes = ORDERS.withAcl(entry("secret"), entry("tool"));
        try (ZooKeeperConfigurationStore node = store("adopted", ofNodes);
                ZooKeeperConfigurationStore tool = store("adopted", ZooKeeperAccess.digest("orders", "tool"));
                ZooKeeperConfigurationStore stranger = store("adopted", ZooKeeperAccess.OPEN)) {
            assertThat(Await.get(tool.internals().adoptAccessList())).isFalse();
            found(node);

            assertThat(Await.get(tool.internals().adoptAccessList())).isTrue();
            Await.get(tool.records().compareAndSet("pause", NOT_EXISTING, new byte[] {1}));

            assertThat(Await.get(node.records().read("pause"))).isPresent();
            assertRefused(stranger.records().read("pause"));
            assertThat(Await.get(stranger.internals().adoptAccessList())).isFalse();
        }
    }

    @Test
    void shouldNotAdoptAnAccessListWhoseHashesAreHidden() throws Exception {
        try (ZooKeeperConfigurationStore node = store("hidden", ORDERS.withAcl("auth::cdrw"));
                ZooKeeperConfigurationStore tool = store("hidden", ORDERS)) {
            found(node);

            assertThat(Await.get(tool.internals().adoptAccessList())).isFalse();
            Await.get(tool.records().compareAndSet("pause", NOT_EXISTING, new byte[] {1}));

            assertThat(Await.get(node.records().read("pause"))).isPresent();
        }
    }

    /** As {@code setAcl -R} in zkCli.sh does it. */
    private static void setAclRecursively(String path, List<ACL> acl, String password) throws Exception {
        ZooKeeper raw = new ZooKeeper(server.connectString(), 10_000, event -> {});
        try {
            raw.addAuthInfo("digest", ("orders:" + password).getBytes(java.nio.charset.StandardCharsets.US_ASCII));
            for (String znode : ZKUtil.listSubTreeBFS(raw, path)) {
                raw.setACL(znode, new ArrayList<>(acl), -1);
            }
            assertThat(AccessLists.isOpen(raw.getACL(path, new Stat()))).isFalse();
        } finally {
            raw.close();
        }
    }

    private static LeaderElection.Builder election(String candidate, ZooKeeperAccess access) {
        return LeaderElection.builder(server.connectString(), "/jobs/closed")
                .candidate(candidate)
                .access(access);
    }

    private static void awaitLeading(LeaderElection election) throws Exception {
        Await.until(election + " leads", () -> election.current() instanceof Leadership.Leading);
    }

    @Test
    void shouldElectAmongThoseWithTheCredentialsAndTellOthersWhatIsWrong() throws Exception {
        try (LeaderElection a = election("a", ORDERS).start()) {
            awaitLeading(a);
            try (CuratorFramework client = CuratorFrameworkFactory.builder()
                    .connectString(server.connectString())
                    .retryPolicy(new RetryOneTime(100))
                    .authorization(ORDERS.credentials())
                    .build()) {
                client.start();
                try (LeaderElection b = LeaderElection.builder(client, "/jobs/closed")
                                .candidate("b")
                                .acl(ORDERS.acl())
                                .start();
                        LeaderElection stranger = election("c", ZooKeeperAccess.digest("orders", "wrong"))
                                .start()) {
                    Await.until("b stands", () -> a.candidates().size() == 2);
                    Await.get(a.transferTo("b"));
                    awaitLeading(b);
                    Await.until(
                            "the stranger knows why it does not take part",
                            () -> stranger.current() instanceof Leadership.Unsure unsure
                                    && unsure.reason().contains("NOAUTH")
                                    && unsure.reason().contains("credentials"));
                    assertThat(b.candidates()).hasSize(2);
                }
            }
        }
    }

    @Test
    void shouldRefuseWhatCannotBeMeant() {
        assertThatThrownBy(() -> ZooKeeperAccess.digest("a:b", "x")).hasMessageContaining("'a:b'");
        assertThatThrownBy(() -> ZooKeeperAccess.digest("a", "")).hasMessageContaining("password");
        for (String bad : List.of("", "world:anyone", "world:anyone:", "world:anyone:rx", ":a:r")) {
            assertThatThrownBy(() -> ORDERS.withAcl(bad)).hasMessageContaining("'" + bad + "'");
        }
        assertThatThrownBy(ORDERS::withAcl).hasMessageContaining("at least one entry");
        assertThat(ORDERS.withAcl("x509:CN=a,O=b:cdrwa", "world:anyone:r"))
                .hasToString("ZooKeeperAccess[[digest], [x509:CN=a,O=b:rwcda, world:anyone:r]]");
        assertThat(ORDERS.toString()).doesNotContain("secret");
    }
}
