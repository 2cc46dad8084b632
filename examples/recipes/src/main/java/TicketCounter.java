import com.zaxxer.hikari.HikariDataSource;
import dev.handover.CommandRejectedException;
import dev.handover.GroupId;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.typed.Codec;
import dev.handover.replication.typed.TypedLog;
import dev.handover.replication.typed.TypedStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.ExecutionException;

/** All instances sell tickets. Kill any of them: the others continue, and no number is sold twice. */
public class TicketCounter {
    static class Tickets extends TypedStateMachine<Integer, Long> {
        private long sold;

        Tickets() {
            super(Codec.text(String::valueOf, Integer::valueOf), Codec.text(String::valueOf, Long::valueOf));
        }

        @Override
        public Long apply(Integer count, Command entry) {
            if (count < 1) {
                throw new CommandRejectedException("count is " + count + ", must be at least 1");
            }
            sold += count;
            return sold;
        }

        @Override
        public StateSnapshot snapshot() {
            long copy = sold; // commands continue meanwhile
            return (StateSnapshot.Handle) out -> new DataOutputStream(out).writeLong(copy);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sold = new DataInputStream(in).readLong();
        }
    }

    public static void main(String[] args) throws Exception { // the JDBC URL
        HikariDataSource database = new HikariDataSource();
        database.setJdbcUrl(args[0]);
        HaNode node = HaNode.builder()
                .database(database, "tickets")
                .transport(NettyTransport.listen())
                .closeOnShutdown()
                .start();
        Tickets tickets = new Tickets();
        TypedLog<Integer, Long> log = TypedLog.of(node.join(GroupId.of("tickets"), tickets), tickets);
        log.log().awaitInSync(Duration.ofMinutes(2)).get();
        while (true) {
            try {
                System.out.println("sold ticket " + log.submit(1).get());
            } catch (ExecutionException e) {
                System.out.println("no answer: " + e.getCause().getMessage());
            }
            Thread.sleep(1000);
        }
    }
}
