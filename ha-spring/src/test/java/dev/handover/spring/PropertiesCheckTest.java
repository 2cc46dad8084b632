package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.election.LeaderElection;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardRegistry;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.spring.internal.properties.InvalidPropertyAnalyzer;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Wrong spellings of the configuration are refused with key, value and remedy; all right ones mean the same. */
@ExtendWith(OutputCaptureExtension.class)
@Tag(Tier.SLOW)
class PropertiesCheckTest {
    @TempDir
    Path directory;

    private ApplicationContextRunner runner() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        HandoverAutoConfiguration.class,
                        HandoverGuardsAutoConfiguration.class,
                        HandoverMethodsAutoConfiguration.class));
    }

    private ApplicationContextRunner node() {
        return runner().withUserConfiguration(Doubles.OwnStore.class, Doubles.OwnTransport.class)
                .withPropertyValues("handover.node-id=a", "handover.data-directory=" + directory);
    }

    private static ApplicationContextRunner withVariables(ApplicationContextRunner runner, String... variables) {
        Map<String, Object> all = new HashMap<>();
        for (String variable : variables) {
            all.put(variable.substring(0, variable.indexOf('=')), variable.substring(variable.indexOf('=') + 1));
        }
        return runner.withInitializer(context -> context.getEnvironment()
                .getPropertySources()
                .replace("systemEnvironment", new SystemEnvironmentPropertySource("systemEnvironment", all)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
        handover.comand-timeout=5s                          | handover.comand-timeout           | Write handover.command-timeout
        handover.zookeper.connect-string=127.0.0.1:1        | handover.zookeper.connect-string  | Write handover.zookeeper.connect-string
        handover.voter=self                                 | handover.voter: there is no such  | Write handover.voters
        handover.voters=slef                                | 'slef' is not node=host:port      | a=host1:7101,b=host2:7101,c=host3:7101
        handover.voters=a=b:1,c=d:2                         | are 2 nodes                       | name 1, 3 or 5
        handover.voters=a=b:x                               | handover.voters: voters 'a=b:x'   | port 'x' is not in 1..65535
        handover.voters=                                    | handover.voters: is empty         | Set handover.voters=self for development. In production, name three
        handover.voters=${VOTERS_X}                         | the placeholder in '${VOTERS_X}'  | ${VOTERS:self}
        handover.voters=${VOTERS_X:}                        | handover.voters: is not set       | handover.store=database. Otherwise: Set handover.voters=self for
        handover.something.else=x                           | 'x'                               | Leave it out
        handover.command-timeout=5 seconds                  | '5 seconds' is no duration        | 500ms, 5s or 10m
        handover.command-timeout=                           | is empty                          | Give it a value
        handover.max-command-size=1 MiB                     | '1 MiB' is no datasize            | 512KB
        handover.zookeeper.embedded=tru                     | 'tru' is no boolean               | true or false
        handover.enabled=no way                             | 'no way' is no boolean            | true or false
        handover.join=later                                 | 'later' is no join                | [ready, start]
        handover.min-in-sync=two                            | 'two' is no integer               | whole number
        handover.transport.port=http                        | 'http' is no port                 | 0 to 65535
        handover.transport.port=tcp://10.0.0.1:80           | 'tcp://10.0.0.1:80' is no port    | enableServiceLinks
        handover.failure-timeout=1ms                        | PT0.001S                          | Use 10ms at least
        handover.guards.inventory=1s                        | handover.guards.inventory         | handover.guards.inventory.time-limit=1s
        handover.guards.inventory.retries=3                 | handover.guards.inventory.retries | '3'
        handover.node-id=${HOSTNAME_X}                      | ${HOSTNAME_X}                     | write a default
        handover.data-directory=~/orders                    | ~/orders                          | ${user.home}
        handover.zookeeper.connect-string=http://127.0.0.1  | http://                           | takes no scheme
        handover.zookeeper.connect-string=127.0.0.1:x       | '127.0.0.1:x' is not host:port    | zk1:2181,zk2:2181
        handover.port=7101                                  | handover.port: there is no such   | Write handover.transport.port or handover.zookeeper.port
        handover.connect-string=127.0.0.1:1                 | handover.connect-string           | Write handover.zookeeper.connect-string
        handover.zookeeper.timeout=5s                       | handover.zookeeper.timeout        | handover.zookeeper.session-timeout
        handover.guards.inventory.timelimt=1s               | handover.guards.inventory         | Write handover.guards.inventory.time-limit
        handover.guards.inventory.circuit-breaker=off       | 'off' stands in place             | circuit-breaker.enabled
        handover=command-timeout:5s                         | 'command-timeout:5s' stands       | a blank must follow the colon: 'command-timeout: 5s'
        handover=enabled                                    | 'enabled' stands in place         | Name one of them
        handover.zookeeper=connect-string:127.0.0.1:1       | 'connect-string:127.0.0.1:1'      | 'connect-string: 127.0.0.1:1'
        handover.transport.host=http://127.0.0.1            | 'http://127.0.0.1' is more than   | Write 127.0.0.1
        handover.transport.host=127.0.0.1:7101              | '127.0.0.1:7101' is more than     | Write 127.0.0.1
        handover.transport.advertised-host=tcp://orders-1:1 | 'tcp://orders-1:1' is more than   | Write orders-1
        handover.hand-over-timeout=10                       | '10' has no unit                  | Write a unit, as in 10s
        handover.guards.inventory.time-limit=2              | '2' has no unit                   | Write a unit, as in 2s
        handover.guards.inventory.circuit-breaker.failure-rate-threshold=0.4 | 0.4 is a percentage | Write 40 for 40 %
        """)
    void shouldRefuse(String property, String problem, String remedy) {
        runner().withPropertyValues(property).run(context -> assertThat(context)
                .getFailure()
                .isInstanceOf(InvalidPropertyException.class)
                .hasMessageContaining(problem)
                .hasMessageContaining(remedy));
    }

    @Test
    void shouldRefuseAVariableThatIsNearlyOneOfOurs() {
        withVariables(runner(), "HANDOVER_COMANDTIMEOUT=5s").run(context -> assertThat(context)
                .getFailure()
                .isInstanceOf(InvalidPropertyException.class)
                .hasMessageContaining("HANDOVER_COMANDTIMEOUT")
                .hasMessageContaining("'5s'")
                .hasMessageContaining("Write HANDOVER_COMMANDTIMEOUT"));
    }

    @Test
    void shouldRefuseAnElectionThatEachSiteWouldHoldForItself() {
        runner().withPropertyValues(
                        "handover.zookeeper.connect-string=127.0.0.1:1",
                        "handover.other-site=b1=127.0.0.1:2",
                        "handover.election.path=/jobs/billing")
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(InvalidPropertyException.class)
                        .hasMessageContaining("jobs would run on both")
                        .hasMessageContaining("@LeaderOnly(\"orders\")"));
    }

    /** The configuration of the groups has one place. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
        handover.zookeeper.connect-string=127.0.0.1:1 | is set beside handover.zookeeper.connect-string | Remove one of the two
        handover.zookeeper.embedded=true              | is set beside handover.zookeeper.embedded       | Remove one of the two
        handover.election.path=/jobs/billing          | '/jobs/billing' is an election in ZooKeeper     | @LeaderOnly("billing")
        """)
    void shouldRefuseAZooKeeperBesideVoters(String property, String problem, String remedy) {
        runner().withPropertyValues("handover.voters=self", property).run(context -> assertThat(context)
                .getFailure()
                .isInstanceOf(InvalidPropertyException.class)
                .hasMessageContaining(problem)
                .hasMessageContaining(remedy));
    }

    @Test
    void shouldWarnOfSettingsForAZooKeeperThatIsNotUsed(CapturedOutput output) {
        runner().withPropertyValues(
                        "handover.voters=self",
                        "handover.data-directory=" + directory,
                        "handover.zookeeper.session-timeout=5s")
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(output).contains("of handover.zookeeper have no effect; remove them");
    }

    @Test
    void shouldRefuseAStoreBesideVoters() {
        node().withPropertyValues("handover.voters=self").run(context -> assertThat(context)
                .getFailure()
                .hasMessageContaining("handover.voters: is set beside the bean 'ownStore' of type ConfigurationStore"));
    }

    @Test
    void shouldComplainOnlyOnceOfAMisspelledSelf() {
        runner().withPropertyValues("handover.voters=slef")
                .run(context -> assertThat(context.getStartupFailure().getMessage())
                        .startsWith("handover.voters: ")
                        .doesNotContain("handover.node-id", "\n"));
    }

    @Test
    void shouldNameAMissingNodeIdOnce() {
        runner().withPropertyValues("handover.voters=a=127.0.0.1:7101,b=127.0.0.1:7102,c=127.0.0.1:7103")
                .run(context -> assertThat(context.getStartupFailure().getMessage())
                        .containsOnlyOnce("handover.node-id: is not set"));
    }

    @Test
    void shouldListenWhereTheVotersNameIt() {
        String voters = "handover.voters=a=127.0.0.1:7101,b=10.0.0.2:7101,c=10.0.0.3:7101";
        ApplicationContextRunner runner = runner().withPropertyValues("handover.data-directory=" + directory);
        runner.withPropertyValues(voters, "handover.node-id=a", "handover.transport.port=7102")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("handover.transport.port: the other nodes would dial 127.0.0.1:7101")
                        .hasMessageContaining("this node is at port 7102"));
        runner.withPropertyValues(voters, "handover.node-id=d").run(context -> assertThat(context)
                .getFailure()
                .hasMessageContaining("handover.transport.host: is not set")
                .hasMessageContaining("handover.transport.port: is not set"));
    }

    @Test
    void shouldNameAllMistakesAtOnce() {
        runner().withUserConfiguration(Doubles.OwnStore.class)
                .withBean("orderBook", StateMachinesTest.OrderBook.class)
                .withPropertyValues(
                        "handover.comand-timeout=5s", // unknown
                        "handover.something.else=x",
                        "handover.join=later", // of the wrong type
                        "handover.min-in-sync=0", // refused by the properties
                        "handover.cluster=a/b",
                        "handover.zookeeper.username=half",
                        "handover.drain-timeout=11m", // refused by the node
                        "handover.snapshot-interval=1ms",
                        "handover.guards.inventory.control-reserve=-1", // refused by the guard
                        "handover.groups.no-bean=orders",
                        "handover.data-directory=" + directory,
                        "handover.transport.port=http") // and the name and the host are missing
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(InvalidPropertyException.class)
                        .satisfies(failure -> assertThat(new InvalidPropertyAnalyzer()
                                        .analyze(failure)
                                        .getDescription()
                                        .lines()
                                        .filter(line -> line.startsWith("- ")))
                                .extracting(line -> line.substring(2, line.indexOf(": ")))
                                .containsExactlyInAnyOrder(
                                        "handover.comand-timeout",
                                        "handover.something.else",
                                        "handover.join",
                                        "handover.min-in-sync",
                                        "handover.cluster",
                                        "handover.zookeeper.username",
                                        "handover.drain-timeout",
                                        "handover.snapshot-interval",
                                        "handover.guards.inventory.control-reserve",
                                        "handover.groups.no-bean",
                                        "handover.transport.port",
                                        "handover.node-id",
                                        "handover.transport.host")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "handover.command-timeout=${NO_SUCH:}",
                "handover.min-in-sync=${NO_SUCH:}",
                "handover.readiness=${NO_SUCH:}",
                "handover.enabled=${NO_SUCH:}",
                "handover.join=${NO_SUCH:}",
                "handover.max-command-size=${NO_SUCH:}",
                "handover.ssl.bundle=${NO_SUCH:}",
                "handover.zookeeper.ssl.bundle=${NO_SUCH:}",
                "handover.zookeeper.username=${NO_SUCH:}",
                "handover.transport.advertised-host=${NO_SUCH:}",
                "handover.voters=${NO_SUCH:}",
                "handover.voters=none",
                "handover.election.path=${NO_SUCH:}",
                "handover.election.path=none",
                "handover.election.fast-take-over=off",
                "handover.read-leases=false", // what YAML makes of off
                "handover.stop-delay=off",
                "handover.archive.store=None",
                "handover.archive.keys=none",
                "handover.continuity.target.killed=none",
                "handover.continuity.signing-key=none",
                "handover.drills.window=off",
                "handover.ssl.bundle=none",
                "handover.guards.inventory.retry.max-attempts=off",
                "handover.stop-delay=0"
            })
    @Tag(Tier.SYSTEM)
    void shouldTakeWhatCanOnlyMeanTheDefault(String property) {
        node().withBean("orderBook", StateMachinesTest.OrderBook.class)
                .withPropertyValues(property)
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    HandoverProperties bound = context.getBean(HandoverProperties.class);
                    node().run(plain -> assertThat(bound)
                            .usingRecursiveComparison()
                            .ignoringFields("guards")
                            .isEqualTo(plain.getBean(HandoverProperties.class)));
                    assertThat(context).doesNotHaveBean(LeaderElection.class);
                });
    }

    /** As files have them; the runner's own properties are trimmed. */
    private static ApplicationContextRunner withFile(ApplicationContextRunner runner, Map<String, Object> properties) {
        return runner.withInitializer(context ->
                context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("file", properties)));
    }

    @Test
    void shouldNameAMissingBlankInAYamlList() {
        withFile(runner(), Map.of("handover.transport[host:127.0.0.1]", "")).run(context -> assertThat(context)
                .getFailure()
                .hasMessageContaining("handover.transport")
                .hasMessageContaining("a blank must follow the colon"));
    }

    @Test
    void shouldIgnoreWhiteSpaceAroundValues() {
        withFile(
                        node(),
                        Map.of(
                                "handover.data-directory", directory + "  ",
                                "handover.command-timeout", "7s\t",
                                "handover.cluster", "shop ",
                                "handover.enabled", "yes ",
                                "handover.archive.store", " file:" + directory + "/archive ",
                                "handover.zookeeper.username", " orders ",
                                "handover.zookeeper.password", " secret "))
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    HandoverProperties bound = context.getBean(HandoverProperties.class);
                    assertThat(bound.dataDirectory()).isEqualTo(directory.toString());
                    assertThat(bound.commandTimeout()).hasSeconds(7);
                    assertThat(bound.cluster()).isEqualTo("shop");
                    assertThat(bound.archive().store()).isEqualTo("file:" + directory + "/archive");
                    assertThat(bound.zookeeper().username()).isEqualTo("orders");
                    assertThat(bound.zookeeper().password()).isEqualTo(" secret ");
                });
    }

    @ParameterizedTest
    @CsvSource({"yes, true", "ON, true", "1, true", "no, false", "Off, false", "0, false"})
    void shouldTakeSwitchesInEverySpelling(String value, boolean on) {
        node().withPropertyValues("handover.enabled=" + value)
                .run(context -> assertThat(context.getBeansOfType(HandoverProperties.class))
                        .hasSize(on ? 1 : 0));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        handover.failure-timeout=500s                                 | writes stop for that long
        handover.min-in-sync=9                                        | writes are refused while fewer nodes
        handover.hand-over-timeout=2h                                 | a stop may take that long
        handover.guards.inventry.time-limit=1s                        | handover.guards.inventry has no effect
        """)
    void shouldWarnOfWhatIsHardlyMeant(String property, String warning, CapturedOutput output) {
        node().withBean(Caller.class).withPropertyValues(property).run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(output).contains(warning);
        });
    }

    record Finder(GuardRegistry registry) {}

    @Test
    void shouldNotWarnOfAGuardThatABeanMayLookFor(CapturedOutput output) {
        runner().withBean(Finder.class)
                .withPropertyValues("handover.guards.found-by-name.time-limit=1s")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(output).doesNotContain("found-by-name has no effect");
                });
    }

    @Test
    void shouldRefuseASystemPropertyAndAGuardsVariableThatAreNearlyOneOfOurs() {
        runner().withSystemProperties("handover.comand-timeout=5s", "handover.test.jvms=2")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("handover.comand-timeout")
                        .hasMessageContaining("Write handover.command-timeout")
                        .hasMessageNotContaining("jvms"));
        withVariables(runner(), "HANDOVER_GUARDS_INVENTORY_TIMELIMT=1s").run(context -> assertThat(context)
                .getFailure()
                .hasMessageContaining("Write HANDOVER_GUARDS_INVENTORY_TIMELIMIT"));
    }

    @Test
    void shouldTakeAnEmptyVariableForOneThatIsNotSet() {
        withVariables(node(), "HANDOVER_SSL_BUNDLE=", "HANDOVER_ARCHIVE_STORE=", "HANDOVER_MININSYNC=")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void shouldRefuseATextInPlaceOfAGroupThatHasSettingsElsewhere() {
        withFile(node().withPropertyValues("handover.transport.port=0"), Map.of("handover.transport", "host:127.0.0.1"))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("a blank must follow the colon: 'host: 127.0.0.1'"));
    }

    @Test
    void shouldLeaveVariablesOfOthersAlone() {
        withVariables(
                        node(),
                        "HANDOVER_ZOOKEEPER_PORT=tcp://10.0.0.1:2181", // as Kubernetes sets them for a service
                        "HANDOVER_ZOOKEEPER_SERVICE_HOST=10.0.0.1",
                        "HANDOVER_ZOOKEEPER_PORT_2181_TCP_ADDR=10.0.0.1",
                        "HANDOVER_HOME=/opt/handover",
                        "HANDOVER_GROUP=orders",
                        "HANDOVER_COMMAND_TIMEOUT=3s",
                        "HANDOVER_GUARDS_STOCKSERVICE_TIMELIMIT=1s")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(context.getBean(HandoverProperties.class).commandTimeout())
                            .hasSeconds(3);
                });
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldTakeAConnectStringInEverySpelling() {
        String[][] spellings = {
            {"handover.zookeeper.connect-string=127.0.0.1:1,127.0.0.1:2/shop"},
            {"handover.zookeeper.connect-string= 127.0.0.1:1 , 127.0.0.1:2/shop "},
            {"handover.zookeeper.connect-string[0]=127.0.0.1:1", "handover.zookeeper.connect-string[1]=127.0.0.1:2/shop"
            }
        };
        for (String[] spelling : spellings) {
            runner().withPropertyValues(spelling)
                    .withPropertyValues("handover.election.path=/jobs", "handover.election.candidate=a")
                    .run(context -> {
                        assertThat(context).hasNotFailed();
                        assertThat(context.getBean(HandoverProperties.class)
                                        .zookeeper()
                                        .requiredConnectString())
                                .isEqualTo("127.0.0.1:1,127.0.0.1:2/shop");
                    });
        }
    }

    @Test
    void shouldWaitForEverWhereThatIsWanted() {
        String ever = "=999999999d";
        node().withPropertyValues("handover.hand-over-timeout" + ever, "handover.guards.slow.time-limit" + ever)
                .withBean("orderBook", StateMachinesTest.OrderBook.class)
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(context.getBean(GuardRegistry.class).find("slow").flatMap(Guard::timeLimiter))
                            .isEmpty();
                });
    }

    @Test
    void shouldFindTheSettingsOfAGuardUnderEverySpellingOfItsName() {
        runner().withPropertyValues("handover.guards.Stock_Service.time-limit=3s")
                .withBean(Caller.class)
                .run(context -> {
                    assertThat(context.getBean(Caller.class).call()).isEqualTo(1);
                    assertThat(context.getBean(GuardRegistry.class).guards())
                            .singleElement()
                            .satisfies(guard -> assertThat(guard.timeLimiter()
                                            .orElseThrow()
                                            .getTimeLimiterConfig()
                                            .getTimeoutDuration())
                                    .hasSeconds(3));
                });
    }

    static class Caller {
        @Guarded("Stock_Service")
        public int call() {
            return 1;
        }
    }

    @Test
    void shouldRefuseAGroupOfABeanThatIsNotThere() {
        node().withBean("orderBook", StateMachinesTest.OrderBook.class)
                .withPropertyValues("handover.groups.no-bean=orders")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("handover.groups.no-bean")
                        .hasMessageContaining("'orderBook'"));
    }
}
