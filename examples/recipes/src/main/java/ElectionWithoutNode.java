import dev.handover.election.LeaderElection;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;

/** One instance works. Kill it: another one continues after about 10 s, with a higher token. */
public class ElectionWithoutNode {
    public static void main(String[] args) throws Exception { // the connect string
        CuratorFramework curator = CuratorFrameworkFactory.builder()
                .connectString(args[0])
                .sessionTimeoutMs(10_000) // the wait after a kill; Curator's default is 60 s
                .connectionTimeoutMs(5_000)
                .retryPolicy(new RetryForever(500))
                .build();
        curator.start();
        LeaderElection election = LeaderElection.builder(curator, "/jobs/feed")
                .candidate(UUID.randomUUID().toString()) // or any other unique name
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(election::close)); // no wait after SIGTERM
        election.runWhileLeading(leading -> { // interrupted when the leadership ends
            while (leading.isValid()) {
                System.out.println("working with token " + leading.epoch());
                Thread.sleep(1000);
            }
        });
        election.awaitClosed();
    }
}
