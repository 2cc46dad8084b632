import dev.handover.CommandRejectedException;
import dev.handover.replication.Command;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.typed.TypedStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

public class OrderBook extends TypedStateMachine<OrderBook.PlaceOrder, Long> {
    /** The client chooses the request id, and uses it again when it repeats the request. */
    public record PlaceOrder(String requestId, String article, int count) {}

    private record Answered(long atMillis, long order) {}

    private static final long REMEMBERED_MILLIS = 600_000; // clients give up well before
    private static final int MAX_REQUESTS = 100_000;

    private long orders;
    private final Map<String, Answered> requests = new LinkedHashMap<>(); // the oldest first

    public OrderBook() {
        super(new PlaceOrderCodec(), new NumberCodec());
    }

    @Override
    public Long apply(PlaceOrder command, Command entry) {
        long horizon = entry.timestampMillis() - REMEMBERED_MILLIS;
        Answered earlier = requests.get(command.requestId());
        if (earlier != null && earlier.atMillis() >= horizon) {
            return earlier.order(); // a repetition: the same answer, and nothing changes
        }
        if (command.count() < 1) {
            throw new CommandRejectedException("count is " + command.count() + ", must be at least 1");
        }
        if (requests.size() >= MAX_REQUESTS
                && requests.values().iterator().next().atMillis() >= horizon) {
            throw new CommandRejectedException("too many orders at the moment, try again in some minutes");
        }

        // from here on the state changes, and nothing may throw
        Iterator<Answered> oldest = requests.values().iterator();
        while (oldest.hasNext() && oldest.next().atMillis() < horizon) {
            oldest.remove();
        }
        orders++;
        requests.put(command.requestId(), new Answered(entry.timestampMillis(), orders));
        return orders;
    }

    public long orders() {
        return orders;
    }

    @Override
    public StateSnapshot snapshot() {
        long ordersNow = orders;
        List<Map.Entry<String, Answered>> requestsNow = new ArrayList<>(); // a copy: commands go on meanwhile
        requests.forEach((id, answered) -> requestsNow.add(Map.entry(id, answered)));
        return (StateSnapshot.Handle) out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeByte(1); // the format, so that a later release can tell what it reads
            data.writeLong(ordersNow);
            data.writeInt(requestsNow.size());
            for (Map.Entry<String, Answered> request : requestsNow) {
                data.writeUTF(request.getKey());
                data.writeLong(request.getValue().atMillis());
                data.writeLong(request.getValue().order());
            }
            data.flush();
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        int format = data.readByte();
        if (format != 1) {
            throw new IOException("a snapshot of format " + format + ", this release reads 1: install a newer one");
        }
        requests.clear(); // it may hold an older state
        orders = data.readLong();
        for (int left = data.readInt(); left > 0; left--) {
            requests.put(data.readUTF(), new Answered(data.readLong(), data.readLong()));
        }
    }
}
