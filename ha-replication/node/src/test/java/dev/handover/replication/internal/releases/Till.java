package dev.handover.replication.internal.releases;

import dev.handover.replication.Command;
import dev.handover.replication.typed.Codec;
import dev.handover.replication.typed.TypedStateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Lists payments. Release n reads those that begin with a digit up to n. */
final class Till extends TypedStateMachine<String, Integer> {
    final List<String> payments = new ArrayList<>();
    final AtomicInteger checks = new AtomicInteger();
    volatile Runnable beforeCheck = () -> {};
    private final int release;

    Till(int release) {
        super(Codec.text(text -> text, text -> read(text, release)), Codec.text(String::valueOf, Integer::valueOf));
        this.release = release;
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
