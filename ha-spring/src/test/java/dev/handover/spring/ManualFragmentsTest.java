package dev.handover.spring;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.partitioningBy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles each Java block of the manual that no other test reads, and runs those that name no host and no path.
 *
 * <p>For a new block, declare its free variables in {@link #GIVEN}, and say in {@link #CHECKS} what it must do. If it
 * has a test of its own, name that in {@link #READERS}.
 */
@Tag(Tier.SLOW)
class ManualFragmentsTest {
    private static final Pattern FENCED = Pattern.compile("(?s)```java\n(.*?)```");
    /** An indented block is Java if each line ends a statement. */
    private static final Pattern INDENTED = Pattern.compile("\n\n((?: {4}.*;(?: +//.*)?\n)+)(?=\n|\\z)");

    private static final Pattern ANY_FENCE = Pattern.compile("(?s)```.*?```");

    /** ManualProgramsTest finds these by itself. */
    private static final Pattern PROGRAM = Pattern.compile("(?s)public class \\w+ \\{.*static void main");

    private static final String CONTINUITY = "import dev.handover.continuity.";

    private static final List<Reader> READERS = List.of(
            new Reader("GettingStartedIT", "start/plain-java.md", "import "),
            new Reader("StartPageIT", "start/spring-boot.md", "@Component\nclass Billing"),
            new Reader("SharedPageTest", "start/spring-boot.md", "record Price"),
            new Reader("PartitionJobsTest", "guides/partitions.md", "import dev.handover.replication.HaNode;"),
            new Reader("NightlyJobPageIT", "guides/jobs.md", "import dev.handover.fencing"),
            new Reader("GuardsPageIT", "guides/guards.md", "import dev.handover.spring"),
            new Reader("ReadmeStepsIT", "../README.md", "@RestController\nclass Stock"),
            new Reader("ColouredWorkTest", "guides/consumers.md", "import dev.handover.Registration"),
            new Reader("KafkaTest", "guides/consumers.md", "import dev.handover.spring"),
            new Reader("ReleasePipelineTest", "guides/blue-green-setup.md", "import "),
            new Reader("BlueGreenPageIT", "guides/blue-green.md", "package "),
            new Reader("OutboxPageIT", "guides/outbox.md", "import "),
            new Reader("SharedStatePageIT", "guides/rate-limits.md", "import "),
            new Reader("SharedPageTest", "guides/rate-limits.md", "@Component\nclass RateLimitFilter"),
            new Reader("ShedLockTest", "guides/sessions-and-caches.md", "@Configuration\n@EnableScheduling"),
            new Reader("SharedPageTest", "guides/sessions-and-caches.md", "@Configuration\nclass Locks"),
            new Reader("SharedStatePageIT", "guides/shared-state.md", "import "),
            new Reader("StartPageIT", "guides/spring.md", "@Component\n@HandoverGroup(\"orders\")"),
            new Reader("WebFluxPageIT", "guides/spring.md", "@RestController\nclass Likes"),
            new Reader("SharedPageTest", "guides/spring.md", "interface Mailer"),
            new Reader("StartPageIT", "guides/develop.md", "@SpringBootTest\n@HandoverTest"),
            new Reader("DevelopPageTest", "guides/develop.md", "@SpringBootTest\nclass PricesTest"),
            new Reader("TransactionsPageTest", "guides/develop.md", "@Component\nclass Accounts"),
            new Reader("TicketsPageIT", "guides/state-machines.md", ""),
            new Reader("SessionsPageIT", "guides/sessions-and-caches.md", "import "),
            new Reader("StateMachinesPageTest", "rules/state-machines.md", "import "),
            new Reader("ArchivePageTest", "rules/archive.md", "import "),
            new Reader("ArchivePageTest", "operations/archive.md", "import "),
            new Reader("DisposableTlsPageTest", "operations/security.md", "@Bean\nTransport"),
            new Reader("KubernetesPageIT", "operations/fixed-hosts.md", "String pod"),
            new Reader("JavaModulesIT", "operations/deploy.md", "module "),
            new Reader("RisksTest", "operations/prevention.md", CONTINUITY + "Continuity;\n" + CONTINUITY + "Risk;"),
            new Reader("RisksTest", "operations/prevention.md", "import dev.handover.Expiring"),
            new Reader("RisksTest", "operations/prevention.md", "Risk oneProvider"),
            new Reader("DependenciesPageTest", "operations/prevention.md", CONTINUITY + "Dependencies;"),
            new Reader(
                    "BudgetsAndActionsTest",
                    "operations/prevention.md",
                    CONTINUITY + "Continuity;\n" + CONTINUITY + "ErrorBudget;"));

    /** The blocks that are run, by a piece of their text, each with the code that follows it. */
    private static final Map<String, String> CHECKS = Map.of(
            "EndpointGroup.<Client>named",
            "assertThat(List.of(tea, Await.get(later))).containsOnly(7);",
            "new JdbcFence",
            "Await.get(billed); Await.until(\"the commit\", () -> fence.highest() > 0);",
            "new PartitionMetrics",
            "assertThat(registry.find(\"handover.partitions.led\").gauge()).isNotNull();",
            ".proofs()",
            "assertThat(Continuity.of(node).proofs()).isNotEmpty();",
            ".continuityTargets(",
            "",
            "\"open-guard\"",
            "Await.until(\"the switch\", () -> prices.status().breaker().equals(\"switched open\")); model.close();",
            "new GuardMetrics",
            "assertThat(registry.getMeters()).isNotEmpty(); registry.clear();",
            "new HandoverMetrics",
            "assertThat(registry.getMeters()).isNotEmpty();");

    /** The imports that blocks leave out. */
    static final String IMPORTS =
            """
            import static org.assertj.core.api.Assertions.assertThat;
            import dev.handover.*;
            import dev.handover.election.*;
            import dev.handover.election.zookeeper.*;
            import dev.handover.fencing.*;
            import dev.handover.guard.*;
            import dev.handover.metrics.*;
            import dev.handover.netty.*;
            import dev.handover.netty.ops.*;
            import dev.handover.ops.*;
            import dev.handover.replication.*;
            import dev.handover.takeover.bluegreen.*;
            import dev.handover.takeover.partition.Partitions;
            import io.micrometer.core.instrument.MeterRegistry;
            import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
            import java.nio.file.Path;
            import java.time.Duration;
            import java.util.List;
            import java.util.concurrent.*;
            import org.springframework.jdbc.datasource.DriverManagerDataSource;
            """;

    /** What the blocks take for granted. Variables without a value are for blocks that are only compiled. */
    static final String GIVEN =
            """
            public class Fragments {
                static class Client {
                    int stock(String item) { return 7; }
                    CompletableFuture<Integer> stockAsync(String item) { return CompletableFuture.completedFuture(7); }
                    CompletableFuture<Void> pingAsync() { return CompletableFuture.completedFuture(null); }
                }
                interface Prometheus { String scrape(); }

                Client client = new Client(), clientA = client, clientB = client, clientC = client;
                String item = "tea";
                ExecutorService executor = ForkJoinPool.commonPool(), pool = executor;
                javax.sql.DataSource dataSource =
                        new DriverManagerDataSource("jdbc:h2:mem:fragments;DB_CLOSE_DELAY=-1");
                MeterRegistry registry = new SimpleMeterRegistry();
                CompletableFuture<Object> billed = new CompletableFuture<>();
                void bill(Object connectionOrEpoch) { billed.complete(connectionOrEpoch); }
                int callBank(Object result) { return 0; }

                HaNode.Builder builder;
                TlsOptions tls;
                JdbcFence fence;
                Prometheus prometheus;
                String token;
                com.sun.net.httpserver.HttpServer httpServer;
                byte[] a, b;

                final HaNode node;
                final ReplicatedLog log;
                final Partitions partitions;
                public Fragments(HaNode node, ReplicatedLog log) {
                    this.node = node;
                    this.log = log;
                    partitions = Partitions.builder(node, "parcels", 1).withoutState().start();
                }
            """;

    @TempDir
    static Path directory;

    private static List<String> fragments;
    private static Path classes;

    /** A test that reads the blocks of a page that begin with these words. */
    private record Reader(String test, String page, String begin) {
        List<String> read() throws IOException {
            return blocks(page).stream().filter(code -> code.startsWith(begin)).toList();
        }
    }

    private static List<String> blocks(String page) throws IOException {
        return blocksOf(ProjectFiles.page(page));
    }

    static List<String> blocksOf(String text) {
        List<String> blocks = new ArrayList<>();
        FENCED.matcher(text).results().forEach(block -> blocks.add(block.group(1)));
        INDENTED.matcher(ANY_FENCE.matcher(text).replaceAll("code"))
                .results()
                .forEach(block -> blocks.add(block.group(1)));
        return blocks;
    }

    @BeforeAll
    static void compile() throws IOException {
        fragments = new ArrayList<>();
        for (String page : ProjectFiles.userPages()) {
            fragments.addAll(blocks(page));
        }
        fragments.removeIf(code -> PROGRAM.matcher(code).find());
        for (Reader reader : READERS) {
            fragments.removeAll(reader.read());
        }
        StringBuilder imports = new StringBuilder();
        StringBuilder methods = new StringBuilder();
        for (int i = 0; i < fragments.size(); i++) {
            String code = fragments.get(i);
            Map<Boolean, String> parts =
                    code.lines().collect(partitioningBy(line -> line.startsWith("import "), joining("\n")));
            String check = CHECKS.keySet().stream()
                    .filter(code::contains)
                    .map(CHECKS::get)
                    .collect(joining());
            imports.append(parts.get(true));
            methods.append("public void run%d() throws Exception {%n%s%n%s}%n".formatted(i, parts.get(false), check));
        }
        classes = PageSource.compile(directory, "Fragments.java", imports + IMPORTS + GIVEN + methods + "}");
    }

    @Test
    void shouldLeaveOutOnlyBlocksWhoseTestExists() throws IOException {
        List<Path> tests = ProjectFiles.testSources();
        for (Reader reader : READERS) {
            assertThat(reader.read()).as("%s", reader).isNotEmpty();
            assertThat(tests.stream().anyMatch(test -> test.endsWith(reader.test() + ".java")))
                    .as("%s", reader)
                    .isTrue();
        }
    }

    @Test
    void shouldRunOnOneNode(@TempDir Path data) throws Exception {
        try (URLClassLoader loader =
                        new URLClassLoader(new URL[] {classes.toUri().toURL()});
                HaNode node = HaNode.builder(NodeId.of("a"))
                        .voters("self")
                        .transport(NettyTransport.listen("127.0.0.1", 0))
                        .dataDirectory(data)
                        .storage(new StorageOptions(1 << 20, 0))
                        .start()) {
            ReplicatedLog log = node.join(GroupId.of("orders"), command -> command.payload());
            Await.get(log.awaitInSync(Await.LIMIT));
            Class<?> type = loader.loadClass("Fragments");
            Object given =
                    type.getConstructor(HaNode.class, ReplicatedLog.class).newInstance(node, log);
            for (String piece : CHECKS.keySet().stream().sorted().toList()) {
                List<String> found =
                        fragments.stream().filter(code -> code.contains(piece)).toList();
                assertThat(found).as("blocks with %s", piece).hasSize(1);
                type.getMethod("run" + fragments.indexOf(found.get(0))).invoke(given);
            }
        }
    }
}
