package dev.handover.election;

import dev.handover.election.zookeeper.ServerProcess;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.leadership.Leadership;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;

/** A candidate in a process of its own, to be killed and paused. It says when it leads, and until when it has believed so. */
final class CandidateProcess {
    private CandidateProcess() {}

    static Program of(String connectString, String name, Duration session, boolean fast) {
        return Program.java(CandidateProcess.class, ServerProcess.LOGGING)
                .with(connectString, name, String.valueOf(session.toMillis()), String.valueOf(fast));
    }

    /** Returns the rest of the next line that begins with the word. */
    static String next(Child candidate, String word) {
        return candidate
                .nextLine("'" + word + "'", line -> line.startsWith(word + " "))
                .substring(word.length() + 1);
    }

    public static void main(String[] arguments) throws Exception {
        CuratorFramework client = CuratorFrameworkFactory.newClient(
                arguments[0], Integer.parseInt(arguments[2]), 1000, new RetryOneTime(100));
        client.start();
        LeaderElection.Builder builder =
                LeaderElection.builder(client, "/jobs/billing").candidate(arguments[1]);
        if (Boolean.parseBoolean(arguments[3])) {
            builder.fastTakeOver(new InetSocketAddress("127.0.0.1", 0));
        }
        try (LeaderElection election = builder.start()) {
            Thread believer = new Thread(() -> believe(election));
            believer.setDaemon(true);
            believer.start();
            election.listen(told -> {
                if (told instanceof Leadership.Following following && following.leader() != null) {
                    System.out.println("follows " + following.leader());
                }
            });
            int end = System.in.read(); // ends with the test that started it
            System.out.println("ends " + end);
        }
        client.close();
    }

    private static void believe(LeaderElection election) {
        long validMillis = 0;
        while (true) {
            long now = System.currentTimeMillis();
            boolean valid = election.current() instanceof Leadership.Leading leading && leading.isValid();
            if (valid && validMillis == 0) {
                System.out.println("leads " + now);
            } else if (!valid && validMillis != 0) {
                System.out.println("believed " + validMillis);
            }
            validMillis = valid ? now : 0;
        }
    }
}
