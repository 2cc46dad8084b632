package dev.handover.replication;

import dev.handover.CommandRejectedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * Adds each word of a command to its outbox, and counts the commands. A command that ends with {@code !} is rejected
 * after that.
 */
public class MailMachine implements StateMachine {
    private final Outbox mails = new Outbox();
    private long commands;

    @Override
    public byte[] apply(Command command) {
        String text = text(command.payload());
        for (String word : text.split(" ")) {
            mails.add(bytes(word));
        }
        if (text.endsWith("!")) {
            throw new CommandRejectedException("no");
        }
        commands++;
        return bytes(String.valueOf(commands));
    }

    public long commands() {
        return commands;
    }

    @Override
    public Outbox outbox() {
        return mails;
    }

    @Override
    public StateSnapshot snapshot() {
        byte[] now = bytes(String.valueOf(commands));
        return (StateSnapshot.Handle) out -> out.write(now);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        commands = Long.parseLong(text(in.readAllBytes()));
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
