package dev.handover.compatibility;

import dev.handover.CommandRejectedException;
import dev.handover.replication.Command;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;

/** {@link Numbers} that rejects those below a minimum. A higher minimum makes a stricter release. */
final class ValidatedNumbers implements StateMachine {
    private final Numbers numbers = new Numbers();
    private final AtomicInteger restores = new AtomicInteger();
    private final int minimum;

    ValidatedNumbers(int minimum) {
        this.minimum = minimum;
    }

    @Override
    public byte[] apply(Command command) {
        int number = Integer.parseInt(new String(command.payload(), StandardCharsets.US_ASCII));
        if (number < minimum) {
            throw new CommandRejectedException(number + " is too small");
        }
        return numbers.apply(command);
    }

    @Override
    public OptionalLong stateDigest() {
        return OptionalLong.of(applied().hashCode());
    }

    @Override
    public StateSnapshot snapshot() {
        return numbers.snapshot();
    }

    @Override
    public void restore(InputStream in) throws IOException {
        numbers.restore(in);
        restores.incrementAndGet();
    }

    List<Integer> applied() {
        return numbers.applied();
    }

    int restores() {
        return restores.get();
    }
}
