package dev.handover.replication.internal.releases;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.handover.replication.Command;
import dev.handover.replication.typed.Codec;
import dev.handover.replication.typed.TypedStateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Lists payments. Release n reads those that begin with a digit up to n. Release 1 skips a tip after a plus sign, and
 * the others read "+0" as no tip.
 */
final class Till extends TypedStateMachine<String, Integer> {
    final List<String> payments = new ArrayList<>();
    final AtomicInteger checks = new AtomicInteger();
    volatile Runnable beforeCheck = () -> {};
    private final int release;

    Till(int release) {
        super(new Payments(release), Codec.text(String::valueOf, Integer::valueOf));
        this.release = release;
    }

    private record Payments(int release) implements Codec<String> {
        @Override
        public byte[] encode(String payment) {
            return payment.getBytes(UTF_8);
        }

        @Override
        public String decode(byte[] bytes) {
            return read(new String(bytes, UTF_8), release).replaceFirst(release == 1 ? "\\+.*" : "\\+0$", "");
        }

        @Override
        public Revision<String> revise(byte[] bytes, String expected) {
            boolean skips = release == 1 && new String(bytes, UTF_8).contains("+");
            return new Revision<>(decode(bytes), skips ? this::encode : null);
        }
    }

    private static String read(String payment, int release) {
        if (payment.charAt(0) - '0' > release) {
            throw new IllegalArgumentException("unknown method " + payment);
        }
        return payment;
    }

    @Override
    public Integer apply(String payment, Command entry) {
        payments.add(payment);
        return payments.size();
    }

    @Override
    public Consumer<byte[]> commandCheck() {
        Consumer<byte[]> decodes = super.commandCheck();
        return command -> {
            checks.incrementAndGet();
            beforeCheck.run();
            decodes.accept(command);
        };
    }

    @Override
    public String implementationVersion() {
        return release + ".0";
    }
}
