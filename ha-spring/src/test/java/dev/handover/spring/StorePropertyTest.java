package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.replication.HaNode;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import java.nio.file.Path;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** {@code handover.store} beside other properties and beans. */
@Tag(Tier.SLOW)
class StorePropertyTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(HandoverAutoConfiguration.class, HandoverMethodsAutoConfiguration.class))
            .withPropertyValues("spring.application.name=orders");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
        databse   | a=b                                           | 'databse' is no store                               | [database, voters, zookeeper]
        database  | handover.voters=self                          | handover.voters: is set beside handover.store=data  | Remove one
        database  | handover.zookeeper.embedded=true              | embedded: is set beside handover.store=database     | Remove one
        database  | handover.zookeeper.connect-string=127.0.0.1:1 | connect-string: is set beside handover.store=data   | Remove one
        database  | handover.election.path=/jobs/billing          | handover.store=database is set instead of a ZooKeep | @LeaderOnly("billing")
        database  | handover.node-id=a                            | handover.node-id: is 'a', but without               | set handover.data-directory, too
        database  | handover.data-directory=data                  | handover.node-id: is not set                        | unique in its cluster
        database  | spring.application.name=                      | spring.application.name: is not set                 | or handover.cluster
        database  | spring.application.name=Tea Shop              | 'Tea Shop' cannot be the name of a cluster          | or handover.cluster
        database  | handover.store-lease=30                       | '30' has no unit                                    | 30s
        database  | handover.archive.beside-table=false           | handover.archive.beside-table                       | remove the setting
        database  | handover.write-through-groups=a/b             | handover.write-through-groups                       | a/b
        database  | handover.store-lease=2s                       | handover.store-lease: storeLease                    | PT5S
        database  | handover.spare=1                              | handover.spare: spare is 1 for a disposable node    | remove the setting
        database  | handover.store-lease=-1s                      | handover.store-lease                                | 30s
        database  | handover.temporary-directory=~/tmp            | handover.temporary-directory                        | ${user.home}
        """)
    void shouldNameTheOneMistake(String store, String property, String problem, String remedy) {
        runner.withPropertyValues("handover.store=" + store, property).run(context -> assertThat(context)
                .getFailure()
                .isInstanceOf(InvalidPropertyException.class)
                .hasMessageContainingAll(problem, remedy)
                .hasNoSuppressedExceptions());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        voters    | a=b                              | handover.voters: is not set, and handover.store is voters
        voters    | handover.zookeeper.embedded=true | embedded: is set beside handover.store=voters
        zookeeper | a=b                              | connect-string: is not set, and handover.store is zookeeper
        zookeeper | handover.voters=self             | handover.voters: is set beside handover.store=zookeeper
        zookeeper | handover.write-through=true      | handover.write-through: applies only to disposable instances
        zookeeper | handover.write-through-groups=a  | handover.write-through-groups: applies only to disposable
        zookeeper | handover.quick-restart=on        | handover.quick-restart: applies only to disposable
        """)
    void shouldRefuseWhatContradictsAnotherStore(String store, String property, String problem) {
        runner.withPropertyValues("handover.store=" + store, property)
                .run(context -> assertThat(context).getFailure().hasMessageContaining(problem));
    }

    @Test
    void shouldRefuseATemporaryDirectoryForANodeWithAName() {
        runner.withPropertyValues("handover.store=zookeeper", "handover.node-id=a", "handover.temporary-directory=tmp")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("handover.temporary-directory: applies only to disposable"));
    }

    @Test
    void shouldRefuseAStoreBeanBesideTheDatabase() {
        runner.withPropertyValues("handover.store=database")
                .withUserConfiguration(Doubles.OwnStore.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("handover.store: is set beside", "of type ConfigurationStore"));
    }

    @Test
    void shouldSayWhatToAddWithoutADataSource() {
        runner.withPropertyValues("handover.store=database").run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .isInstanceOf(InvalidPropertyException.class)
                .hasMessageContainingAll("no DataSource bean", "spring-boot-starter-jdbc", "spring.datasource.url"));
    }

    @Test
    void shouldRefuseARetentionForTheArchiveInTheDatabase() {
        runner.withPropertyValues("handover.store=database", "handover.archive.retention=7d")
                .withBean(JdbcDataSource.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("handover.archive.retention: ", "only the newest state"));
    }

    @Test
    void shouldStartWithVotersThatAreNamedAsTheStore(@TempDir Path directory) {
        runner.withUserConfiguration(Doubles.OwnTransport.class)
                .withPropertyValues(
                        "handover.store=voters", "handover.voters=self", "handover.data-directory=" + directory)
                .run(context ->
                        assertThat(context.getBean(HaNode.class).voterStatus()).isPresent());
    }
}
