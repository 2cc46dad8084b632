package dev.handover.compatibility;

import dev.handover.replication.Command;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Keeps the numbers that were submitted, in the order in which they were applied. */
final class Numbers implements StateMachine {
    private final List<Integer> applied = new ArrayList<>();

    static byte[] command(int number) {
        return String.valueOf(number).getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public synchronized byte[] apply(Command command) {
        applied.add(Integer.valueOf(new String(command.payload(), StandardCharsets.US_ASCII)));
        return command(applied.size());
    }

    @Override
    public synchronized StateSnapshot snapshot() {
        StringBuilder text = new StringBuilder();
        applied.forEach(number -> text.append(number).append(' '));
        return (StateSnapshot.Handle) out -> out.write(text.toString().getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public synchronized void restore(InputStream in) throws IOException {
        applied.clear();
        String text = new String(in.readAllBytes(), StandardCharsets.US_ASCII).strip();
        for (String number : text.isEmpty() ? new String[0] : text.split(" ")) {
            applied.add(Integer.valueOf(number));
        }
    }

    synchronized List<Integer> applied() {
        return List.copyOf(applied);
    }
}
