package dev.handover.replication.typed;

import dev.handover.CommandRejectedException;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.Command;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.CrossCheck;
import dev.handover.replication.internal.UndecodableCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A {@link StateMachine} whose commands and results are objects. Join a group with it as with any other, and submit
 * commands with a {@link TypedLog}.
 *
 * <pre>{@code
 * final class Warehouse extends TypedStateMachine<TakeItems, Receipt> {
 *     private final SortedMap<String, Integer> stock = new TreeMap<>();
 *
 *     Warehouse() {
 *         super(new TakeItemsCodec(), new ReceiptCodec());
 *     }
 *
 *     public Receipt apply(TakeItems command, Command entry) {
 *         int left = stock.getOrDefault(command.article(), 0) - command.count();
 *         if (left < 0) {
 *             throw new CommandRejectedException("not enough " + command.article());
 *         }
 *         stock.put(command.article(), left);
 *         return new Receipt(entry.index(), left);
 *     }
 * }
 * }</pre>
 *
 * <p>The rules of {@link StateMachine} apply. In addition:
 *
 * <ul>
 *   <li>The node that submits a command decodes it first. If that fails, the caller gets a {@link
 *       CommandRejectedException}, and the command does not enter the log.
 *   <li>The same happens if another running release cannot decode it, in a rolling upgrade or before a blue-green
 *       switch is committed. The message names that release. A field that it lacks counts too, unless this release
 *       reads the command the same without it, see {@link Codec#revise}.
 *   <li>A replica that cannot decode a committed command stops, because another release has applied it. This concerns
 *       a retired colour, and a node that could not be asked.
 *   <li>A result that the codec cannot encode does not stop the group, either. The command stays applied, and its
 *       caller gets an {@link UnreadableResultException}.
 * </ul>
 *
 * @param <C> the commands, often a sealed interface of records
 * @param <R> the results; null is allowed
 */
public abstract class TypedStateMachine<C, R extends @Nullable Object> implements StateMachine {
    private static final Logger LOG = Loggers.of(TypedStateMachine.class);

    private final Codec<C> commandCodec;
    private final Codec<R> resultCodec;
    private final AtomicBoolean resultFailureLogged = new AtomicBoolean();

    /** Creates a state machine that reads commands and writes results with these codecs. */
    protected TypedStateMachine(Codec<C> commandCodec, Codec<R> resultCodec) {
        this.commandCodec = Objects.requireNonNull(commandCodec, "commandCodec");
        this.resultCodec = Objects.requireNonNull(resultCodec, "resultCodec");
    }

    /**
     * Applies a committed command, as {@link StateMachine#apply} does.
     *
     * @param entry the position of the command in the log, and its {@linkplain Command#timestampMillis time}, the only
     *     time that a state machine may use
     * @return the result of {@link TypedLog#submit}
     * @throws CommandRejectedException if the command is rejected and has changed nothing
     */
    public abstract R apply(C command, Command entry);

    /** Decodes the command, applies it, and encodes its result. */
    @Override
    public byte[] apply(Command entry) {
        return encode(apply(decode(entry.payload()), entry));
    }

    /**
     * Returns a check that decodes the command. A subclass that overrides {@link #apply(Command)} may accept other
     * bytes, so it gets null. Unless it overrides this method too, a replica rejects what it cannot decode, and warns.
     */
    @Override
    public @Nullable Consumer<byte[]> commandCheck() {
        try {
            boolean decodesAll =
                    getClass().getMethod("apply", Command.class).getDeclaringClass() == TypedStateMachine.class;
            return decodesAll ? this::check : null;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("every state machine has apply(Command)", e);
        }
    }

    /** Returns the codec of commands. */
    public Codec<C> commandCodec() {
        return commandCodec;
    }

    /** Returns the codec of results. */
    public Codec<R> resultCodec() {
        return resultCodec;
    }

    /**
     * Decodes an answer of {@link #apply(Command)} into the result that a {@link TypedLog} returns.
     *
     * @throws IOException if the codec of results cannot decode it
     * @throws UnreadableResultException if the codec could not encode it
     */
    public @Nullable R resultOf(byte[] answer) throws IOException {
        return TypedAnswer.decode(answer.clone(), resultCodec);
    }

    private void check(byte[] payload) {
        CrossCheck cross = CrossCheck.current();
        C command = decode(cross == null ? payload : payload.clone());
        try {
            if (cross != null && cross.theirs != null) {
                boolean isSame = commandCodec.readsAlike(payload, cross.theirs);
                cross.found(isSame ? null : "the sender reads it differently", null);
            } else if (cross != null) {
                Codec.Revision<C> read = commandCodec.revise(payload, null);
                if (read.encoder() != null) {
                    cross.found(
                            command.getClass().getName() + " would be applied without "
                                    + (read.unknown().isEmpty()
                                            ? "its unknown fields"
                                            : "the fields " + read.unknown()),
                            commandCodec.encode(command).clone());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private C decode(byte[] payload) {
        int length = payload.length;
        C command;
        try {
            command = commandCodec.decode(payload);
        } catch (CommandRejectedException e) {
            throw UndecodableCommand.rejection(String.valueOf(e.getMessage()));
        } catch (Exception | StackOverflowError e) { // deeply nested input causes a stack overflow
            throw UndecodableCommand.rejection(undecodable(length) + e);
        }
        if (command == null) { // possible: applications need not check for null
            throw UndecodableCommand.rejection(undecodable(length) + "its codec returned null");
        }
        return command;
    }

    private String undecodable(int length) {
        return getClass().getName() + " cannot decode the command of " + length + " bytes: ";
    }

    /** Encodes the result. The command has changed the state, so nothing may be thrown here. */
    private byte[] encode(R result) {
        if (result == null) {
            return TypedAnswer.ofNull();
        }
        Throwable failure = null;
        try {
            byte[] encoded = resultCodec.encode(result);
            if (encoded != null) { // see decode
                return TypedAnswer.of(encoded);
            }
        } catch (Exception | StackOverflowError e) {
            failure = e;
        }
        if (resultFailureLogged.compareAndSet(false, true)) {
            LOG.warn(
                    "{} applied a command whose result of {} cannot be encoded: its caller gets an"
                            + " UnreadableResultException, as will all later ones. Correct the codec of results",
                    getClass().getName(),
                    result.getClass(),
                    failure);
        }
        return TypedAnswer.notEncoded(result.getClass());
    }
}
