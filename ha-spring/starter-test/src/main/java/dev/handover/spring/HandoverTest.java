package dev.handover.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Gives a Spring test a cluster in its own JVM. The cluster consists of the application's node, {@code app}, and the
 * peers {@code peer-1}, {@code peer-2}, …, which have the same groups with their own state machines. The test injects
 * the {@link HandoverCluster}, and kills or disconnects nodes.
 *
 * <pre>{@code
 * @SpringBootTest
 * @HandoverTest
 * class OrdersTest {
 *     @Test
 *     void shouldSurviveItsLeader(@Autowired HandoverCluster cluster, @Autowired Orders orders) {
 *         orders.place("tea");
 *         cluster.transfer("orders", "peer-1");
 *         cluster.kill("peer-1");
 *         orders.place("cup"); // through the new leader
 *     }
 * }
 * }</pre>
 *
 * <p>Everything except the network is real: logs in a temporary directory, connections on the loopback interface, and
 * the place that has the configuration. That is one more node without groups. With ha-spring, and without
 * {@code handover.voters} and {@code handover.store=database}, it is an embedded ZooKeeper. When the test
 * begins, all nodes are in sync and {@code app} leads. The application's properties are used, except those for the
 * locations of voters, ZooKeeper, the other nodes and the logs. Needs spring-test, and the dependency {@code
 * dev.handover:ha-spring-boot-starter-test}.
 *
 * <p>Tests with the same number of peers share the cluster. Peers have the group {@code shared} if the application or
 * the test injects {@code SharedState}.
 *
 * <p>Without this annotation, a test with {@code handover.store=database}, {@code handover.voters=self} or an embedded
 * ZooKeeper has its own cluster for each context, with a temporary directory and free ports. Directories and ports in
 * {@code application.yaml} are then ignored; those that the test or a {@code HaNode} bean sets are used. The database
 * is used only if the test itself sets {@code handover.cluster}.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface HandoverTest {
    /** Returns the number of nodes in addition to that of the application. */
    int peers() default 2;
}
