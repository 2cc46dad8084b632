import com.zaxxer.hikari.HikariDataSource;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.typed.Codec;
import dev.handover.replication.typed.TypedLog;
import dev.handover.replication.typed.TypedStateMachine;
import dev.handover.takeover.partition.Partitions;
import java.io.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/** Each instance leads a share of 12 partitions. Kill any of them: the others share its load, and count on. */
public class PageViews {
    static class Views extends TypedStateMachine<String, Long> { // the state of one partition
        private final Map<String, Long> counts = new TreeMap<>();

        Views() {
            super(Codec.text(page -> page, page -> page), Codec.text(String::valueOf, Long::valueOf));
        }

        @Override
        public Long apply(String page, Command entry) {
            return counts.merge(page, 1L, Long::sum);
        }

        @Override
        public StateSnapshot snapshot() {
            Map<String, Long> copy = new TreeMap<>(counts); // commands continue meanwhile
            return (StateSnapshot.Handle) out -> {
                DataOutputStream data = new DataOutputStream(out);
                data.writeInt(copy.size());
                for (Map.Entry<String, Long> count : copy.entrySet()) {
                    data.writeUTF(count.getKey()); // at most 64 KB
                    data.writeLong(count.getValue());
                }
            };
        }

        @Override
        public void restore(InputStream in) throws IOException {
            DataInputStream data = new DataInputStream(in);
            counts.clear();
            for (int left = data.readInt(); left > 0; left--) {
                counts.put(data.readUTF(), data.readLong());
            }
        }
    }

    public static void main(String[] args) throws Exception { // the JDBC URL
        HikariDataSource database = new HikariDataSource();
        database.setJdbcUrl(args[0]);
        HaNode node = HaNode.builder()
                .database(database, "views")
                .transport(NettyTransport.listen())
                .closeOnShutdown()
                .start();
        List<Views> views = Stream.generate(Views::new).limit(12).toList();
        Partitions partitions = Partitions.builder(node, "views", views.size())
                .stateMachines(views::get)
                .start();
        partitions.awaitInSync(Duration.ofMinutes(2)).get();
        for (int i = 0; ; i++) {
            String page = "/page/" + i % 5;
            int partition = partitions.partitionOf(page);
            TypedLog<String, Long> log = TypedLog.of(partitions.log(partition), views.get(partition));
            try {
                long count = log.submit(page).get(); // goes to the partition's leader
                System.out.println("leads " + partitions.balance().led() + ", view " + count + " of " + page);
            } catch (ExecutionException e) {
                System.out.println("no answer: " + e.getCause().getMessage());
            }
            Thread.sleep(1000);
        }
    }
}
