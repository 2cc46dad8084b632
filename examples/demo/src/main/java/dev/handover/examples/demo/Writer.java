package dev.handover.examples.demo;

import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;

/**
 * Appends one token after the other. It sends the next one when the previous one has been acknowledged or its outcome
 * is recorded as unknown.
 */
final class Writer implements Runnable {
    private static final Logger LOG = Loggers.of(Writer.class);
    private static final int REFUSALS_BEFORE_MOVING_ON = 20;

    private final String name;
    private final Ledger ledger;
    private final FailoverClient client;
    private final Acknowledgements acknowledgements;
    private final Duration timeout;
    private volatile boolean stopping;

    /**
     * Creates a writer that {@link #run()} starts.
     *
     * @param timeout longest time for one write, including a failover, before the writer throws an exception
     */
    Writer(String name, Ledger ledger, FailoverClient client, Acknowledgements acknowledgements, Duration timeout) {
        this.name = name;
        this.ledger = ledger;
        this.client = client;
        this.acknowledgements = acknowledgements;
        this.timeout = timeout;
    }

    Ledger ledger() {
        return ledger;
    }

    /** Ends {@link #run()} after the current write. */
    void stop() {
        stopping = true;
    }

    /**
     * Writes until {@link #stop()} is called.
     *
     * @throws IllegalStateException if a write gets no answer in time, or an unexpected one
     */
    @Override
    public void run() {
        try {
            while (!stopping) {
                write(ledger.take());
            }
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    "a write was not done after " + timeout.toSeconds() + " s: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void write(int token) throws TimeoutException, InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (int refusals = 1; ; refusals++) {
            FailoverClient.Result result = client.once(deadline, "APPEND", ledger.key(token), Ledger.text(token));
            if (result instanceof FailoverClient.Result.Broken) {
                acknowledgements.broken();
                resolve(token, deadline);
                return;
            }
            Reply reply = ((FailoverClient.Result.Answered) result).reply();
            if (reply instanceof Reply.Number) {
                acknowledged(token);
                return;
            }
            if (!(reply instanceof Reply.Failure failure)) {
                throw new IllegalStateException("APPEND was answered by " + reply);
            }
            if (failure.uncertain()) {
                acknowledgements.broken();
                resolve(token, deadline);
                return;
            }
            if (!failure.notExecuted()) {
                throw new IllegalStateException("APPEND was answered by -" + failure.text());
            }
            if (failure.elsewhere()) {
                acknowledgements.redirected();
                client.moveOn();
                continue;
            }
            acknowledgements.refused();
            FailoverClient.pause(deadline, failure.text());
            if (refusals % REFUSALS_BEFORE_MOVING_ON == 0) {
                client.moveOn();
            }
        }
    }

    /**
     * Reads the key, because it is unknown whether the token was written. A missing token is never sent again, because
     * the first copy may still be on its way. The ledger allows it to appear later, once.
     */
    private void resolve(int token, long deadline) throws TimeoutException, InterruptedException {
        Reply reply = client.repeat(deadline, "GET", ledger.key(token));
        if (!(reply instanceof Reply.Bulk bulk)) {
            throw new IllegalStateException("GET was answered by " + reply);
        }
        String text = Ledger.text(token);
        String value = bulk.text();
        if (value.startsWith(text) || value.contains("," + text)) {
            acknowledged(token);
        } else {
            ledger.unknown(token);
        }
        LOG.debug("{}: read back, {}", name, ledger.isAcknowledged(token) ? "it was written" : "it is not there");
    }

    private void acknowledged(int token) {
        ledger.acknowledged(token);
        acknowledgements.acknowledged(System.nanoTime());
    }
}
