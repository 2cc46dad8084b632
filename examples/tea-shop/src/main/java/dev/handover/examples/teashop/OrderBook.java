package dev.handover.examples.teashop;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.handover.CommandRejectedException;
import dev.handover.replication.Command;
import dev.handover.replication.Outbox;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The newest orders, and the mails that confirm them. It is a state machine, because an order and its mail must be one
 * step. A command is one line: the client's id of the order, a space, and the confirmation.
 */
final class OrderBook implements StateMachine {
    /** At the rate that the shop accepts, a client can repeat a request for more than an hour. */
    private static final int REMEMBERED = 10_000;

    private final Map<String, String> confirmations = new LinkedHashMap<>(); // the oldest first
    private final Outbox mails = new Outbox();

    static byte[] command(String id, String confirmation) {
        return (id + " " + confirmation).getBytes(UTF_8);
    }

    /** Returns the confirmation, which is the first one if the order was placed before. */
    @Override
    public byte[] apply(Command command) {
        String line = new String(command.payload(), UTF_8);
        if (!line.matches("\\S+ .+")) {
            throw new CommandRejectedException("'" + line + "' is not one line with an id and a confirmation");
        }
        String[] order = line.split(" ", 2);
        String earlier = confirmations.get(order[0]);
        if (earlier != null) {
            return earlier.getBytes(UTF_8);
        }
        mails.add(command.payload()); // before any change, because a full outbox rejects the command
        confirmations.put(order[0], order[1]);
        if (confirmations.size() > REMEMBERED) {
            confirmations.remove(confirmations.keySet().iterator().next());
        }
        return order[1].getBytes(UTF_8);
    }

    @Nullable
    String confirmationOf(String id) {
        return confirmations.get(id);
    }

    @Override
    public Outbox outbox() {
        return mails;
    }

    @Override
    public StateSnapshot snapshot() {
        StringBuilder lines = new StringBuilder();
        confirmations.forEach((id, confirmation) -> lines.append(id + " " + confirmation + "\n"));
        return (StateSnapshot.Handle) out -> out.write(lines.toString().getBytes(UTF_8));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        confirmations.clear();
        new String(in.readAllBytes(), UTF_8)
                .lines()
                .map(line -> line.split(" ", 2))
                .forEach(order -> confirmations.put(order[0], order[1]));
    }
}
