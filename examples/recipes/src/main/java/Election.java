import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;

/** One instance works. Kill it: another one continues at once, with a higher token. */
public class Election {
    public static void main(String[] args) throws Exception { // the connect string
        CuratorFramework curator = CuratorFrameworkFactory.newClient(args[0], new RetryForever(500));
        curator.start();
        HaNode node = HaNode.builder()
                .configurationStore(ZooKeeperConfigurationStore.builder(curator).cluster("news").build())
                .transport(NettyTransport.listen()) // a free port, for the other instances
                .closeOnShutdown()
                .start();
        node.leadership("feed").runWhileLeading(leading -> { // interrupted when the leadership ends
            while (leading.isValid()) {
                System.out.println("working with token " + leading.epoch());
                Thread.sleep(1000);
            }
        });
        node.awaitClosed();
    }
}
