package dev.handover.examples.kv.resp;

import dev.handover.examples.kv.store.Answer;
import dev.handover.examples.kv.store.AnswerCodec;
import dev.handover.examples.kv.store.Read;
import dev.handover.examples.kv.store.Write;
import dev.handover.examples.kv.store.WriteCodec;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.Consistency;
import dev.handover.replication.EventLoopLog;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A client's connection. Commands take effect and are answered in the order in which the client has sent them.
 * Pipelined commands are split into runs of writes and runs of reads, and one run is in progress at a time. A run of
 * writes is one entry of the log, so that a deep pipeline costs one round of replication instead of one for each
 * command. A run of reads begins when the writes before it have been answered, and sees their effects.
 *
 * <p>Memory and time are bounded. The server stops reading from a client that has {@link Limits#MAX_WAITING} commands
 * waiting, or that does not read its answers. Every command is answered within {@link ServerSettings#timeout} of its
 * arrival. Everything runs on the connection's event loop.
 */
final class ClientConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = Loggers.of(ClientConnection.class);
    private static final int RENDER_BYTES = 64 * 1024;
    private static final int MAX_UNRENDERED = 1024;
    private static final long LINGER_MILLIS = 1000;
    private static final long LINGER_WHILE_DRAINING_MILLIS = 100;
    private static final long NEVER = Long.MIN_VALUE;

    private record Waiting(Request request, long deadlineNanos, long charge) {}

    private final RespServer server;
    private final ClientState state;
    private final Deque<Waiting> queue = new ArrayDeque<>();
    private final ReplyRenderer replies = new ReplyRenderer();
    private final List<Waiting> run = new ArrayList<>();
    private final Channel channel;
    private final EventLoopLog log;
    private long queuedBytes;
    private long runNumber;
    /** The transaction between {@code MULTI} and {@code EXEC}; null outside of one. */
    private @Nullable Transaction transaction;
    /** Whether the current run is a transaction. A transaction is the only request of its run. */
    private boolean transacts;
    /**
     * Whether the client has sent {@code WATCH}, which is not supported. The next transaction must not be executed
     * without that guard.
     */
    private boolean watches;

    /** Arrival of the last read or write; {@link #NEVER} if there was none, or it was referred to another node. */
    private volatile long usedNanos = NEVER;

    private boolean inputEnded;
    private boolean clientEnded;
    private boolean closing;
    private boolean pumping;

    ClientConnection(RespServer server, ClientState state, Channel channel) {
        this.server = server;
        this.state = state;
        this.channel = channel;
        log = server.log(channel.eventLoop());
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof Incoming.CommandLine line) {
            if (closing || inputEnded) {
                server.budget().giveBack(line.charge());
                return;
            }
            Request request = server.commands().parse(line.arguments());
            boolean usesData = request instanceof Request.Mutate || request instanceof Request.Query;
            boolean late = usesData && server.isLeaving();
            if (usesData) {
                usedNanos = late ? NEVER : System.nanoTime();
            }
            enqueue(
                    late
                            ? Request.Immediate.of(Failures.tryAgain(
                                    "this server is stopping, use another node; nothing was executed"))
                            : request,
                    line.charge());
        } else if (!closing && message instanceof Incoming.Dropped) {
            enqueue(
                    Request.Immediate.of(Failures.overloaded("the commands of all clients that wait need more than "
                            + server.budget().limit() + " bytes; nothing was executed, come back later")),
                    0);
        } else if (!closing && message instanceof Incoming.Malformed malformed) {
            server.info().protocolErrors.increment();
            enqueue(new Request.Final(new Reply.Failure(malformed.message())), 0);
            inputEnded = true;
            pump(); // after an error, the decoder does not call channelReadComplete immediately
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        pump();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        pump();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true; // commands that were sent before are still answered
            clientEnded = true;
            if (closing) {
                ctx.close();
            }
            pump();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        closing = true;
        server.forget(this);
        dropWaiting();
        forgetTransaction();
        finishRun();
        replies.clear();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("Client {} is gone", channel.remoteAddress(), cause);
        } else {
            LOG.warn("Connection of client {} failed and is closed", channel.remoteAddress(), cause);
        }
        ctx.close();
    }

    ClientState state() {
        return state;
    }

    boolean isOn(Object eventLoop) {
        return channel.eventLoop() == eventLoop;
    }

    /** Returns whether no command is waiting or in progress. */
    boolean isIdle() {
        return run.isEmpty() && queue.isEmpty() && replies.isEmpty();
    }

    /**
     * Returns whether the client has read or written since that time, and has not been referred to another node. Any
     * thread may call this.
     */
    boolean isBusySince(long nanos) {
        long used = usedNanos;
        return used != NEVER && used - nanos >= 0;
    }

    /** Answers commands whose time is over. Called at regular intervals. */
    void expire(long nowNanos) {
        if (!run.isEmpty() && nowNanos - run.get(0).deadlineNanos() >= 0) {
            boolean writes = !(run.get(0).request() instanceof Request.Query);
            Reply reply = writes
                    ? Failures.uncertain("no answer within " + server.timeoutText()
                            + "; the command may or may not have been executed")
                    : Failures.tryAgain("no answer within " + server.timeoutText());
            complete(runNumber, repeat(reply, repliesOfRun()));
        } else if (!queue.isEmpty()) {
            pump();
        }
    }

    /** Accepts no more commands, and answers those that have arrived. Any thread may call this. */
    void drain() {
        channel.eventLoop().execute(() -> {
            inputEnded = true;
            pump();
        });
    }

    void abort() {
        channel.close();
    }

    private void enqueue(Request request, long charge) {
        queue.add(new Waiting(request, System.nanoTime() + server.timeoutNanos(), charge));
        queuedBytes += charge;
        server.info().commands.increment();
    }

    /** Does everything that is possible now: starts runs, renders replies, and decides whether to continue reading. */
    private void pump() {
        if (pumping) {
            return; // called while writing; the loop below sees the change
        }
        pumping = true;
        try {
            boolean wrote = true;
            while (wrote && !closing) {
                execute();
                wrote = render();
                if (wrote) {
                    channel.flush();
                }
            }
            if (!closing && inputEnded && isIdle()) {
                closeAfterLastReply();
            }
            throttle();
        } finally {
            pumping = false;
        }
    }

    /** Takes commands from the queue until a run is in progress or enough replies are waiting. */
    private void execute() {
        while (run.isEmpty()
                && !queue.isEmpty()
                && !closing
                && channel.isWritable()
                && replies.size() < MAX_UNRENDERED) {
            Request request = queue.element().request();
            if (request instanceof Request.Control control) {
                control(control);
            } else if (transaction != null && !(request instanceof Request.Final)) {
                Waiting waiting = unqueue();
                reply(transaction.take(request, waiting.charge(), state));
            } else if (request instanceof Request.Immediate immediate) {
                reply(immediate.answer().apply(state));
                dequeue();
            } else if (request instanceof Request.Later later) {
                run.add(unqueue());
                start(() -> later.answer().get(), (reply, thrown) -> {
                    if (thrown != null) {
                        throw new CompletionException(thrown);
                    }
                    return List.of(reply);
                });
            } else if (request instanceof Request.Final last) {
                reply(last.reply());
                dropWaiting();
                inputEnded = true;
            } else if (System.nanoTime() - queue.element().deadlineNanos() >= 0) {
                reply(Failures.tryAgain(
                        "waited " + server.timeoutText() + " for the commands before it; nothing was executed"));
                dequeue();
            } else if (server.refusal() != null) {
                reply(Failures.tryAgain(server.refusal()));
                dequeue();
            } else if (request instanceof Request.Mutate) {
                startWrites();
            } else {
                startReads();
            }
        }
    }

    private void control(Request.Control control) {
        Transaction open = transaction;
        switch (control) {
            case MULTI -> {
                if (open == null) {
                    transaction = new Transaction();
                }
                reply(open == null ? Reply.OK : Reply.error("MULTI calls can not be nested"));
            }
            case WATCH -> {
                watches |= open == null;
                reply(Reply.error(
                        open == null
                                ? "WATCH is not supported, and the next transaction will not be executed; use CAS"
                                : "WATCH inside MULTI is not allowed"));
            }
            case UNWATCH -> {
                watches = false;
                reply(Reply.OK);
            }
            case DISCARD -> {
                forgetTransaction();
                reply(open == null ? Reply.error("DISCARD without MULTI") : Reply.OK);
            }
            case EXEC -> {
                if (open != null) {
                    execute(open);
                    return;
                }
                reply(Reply.error("EXEC without MULTI"));
            }
        }
        dequeue();
    }

    private void execute(Transaction open) {
        if (watches) {
            open.refuse("ERR WATCH is not supported");
        }
        Reply refusal = open.refusal();
        if (refusal == null && System.nanoTime() - queue.element().deadlineNanos() >= 0) {
            refusal = Failures.tryAgain(
                    "waited " + server.timeoutText() + " for the commands before it; nothing was executed");
        } else if (refusal == null && server.refusal() != null) {
            refusal = Failures.tryAgain(server.refusal());
        }
        if (refusal != null || open.writes().isEmpty() && open.reads().isEmpty()) {
            forgetTransaction();
            reply(refusal != null ? refusal : open.answer(List.of()));
            dequeue();
            return;
        }
        Waiting exec = unqueue();
        boolean writes = !open.writes().isEmpty();
        Request first = writes
                ? new Request.Mutate(open.writes().get(0))
                : new Request.Query(open.reads().get(0));
        run.add(new Waiting(first, exec.deadlineNanos(), exec.charge() + open.charge()));
        transaction = null;
        transacts = true;
        BiFunction<List<Reply>, Throwable, List<Reply>> answer = (replies, thrown) -> List.of(
                thrown == null ? open.answer(replies) : writes ? Failures.ofWrite(thrown) : Failures.ofRead(thrown));
        start(() -> writes ? write(open.writes()) : read(open.reads()), answer);
    }

    private void forgetTransaction() {
        Transaction open = transaction;
        transaction = null;
        watches = false;
        if (open != null) {
            server.budget().giveBack(open.charge());
        }
    }

    private int repliesOfRun() {
        return transacts ? 1 : run.size();
    }

    private void startWrites() {
        List<Write> writes = new ArrayList<>();
        int bytes = 0;
        while (!queue.isEmpty()
                && writes.size() < Limits.MAX_RUN
                && queue.element().request() instanceof Request.Mutate mutate) {
            int size = WriteCodec.sizeOf(mutate.write());
            if (!writes.isEmpty() && bytes + size > Limits.MAX_RUN_BYTES) {
                break;
            }
            bytes += size;
            writes.add(mutate.write());
            run.add(unqueue());
        }
        start(
                () -> write(writes),
                (replies, thrown) -> thrown != null ? repeat(Failures.ofWrite(thrown), writes.size()) : replies);
    }

    /** Submits the writes as one entry of the log. */
    private CompletableFuture<List<Reply>> write(List<Write> writes) {
        return log.submit(WriteCodec.encode(writes)).thenApply(result -> {
            List<Answer> answers = AnswerCodec.decode(result);
            if (answers.size() != writes.size()) {
                throw new IllegalStateException(answers.size() + " answers to " + writes.size() + " writes");
            }
            return answers.stream().map(ClientConnection::toReply).toList();
        });
    }

    private void startReads() {
        List<Read> reads = new ArrayList<>();
        while (!queue.isEmpty()
                && reads.size() < Limits.MAX_RUN
                && queue.element().request() instanceof Request.Query query) {
            reads.add(query.read());
            run.add(unqueue());
        }
        start(
                () -> read(reads),
                (replies, thrown) -> thrown != null ? repeat(Failures.ofRead(thrown), reads.size()) : replies);
    }

    /** Answers all reads from the same state. */
    private CompletableFuture<List<Reply>> read(List<Read> reads) {
        Consistency consistency = state.readOnly() ? Consistency.LOCAL : Consistency.LINEARIZABLE;
        return log.read(consistency, () -> {
                    List<Answer> answers = new ArrayList<>(reads.size());
                    for (Read read : reads) {
                        answers.add(server.store().answer(read));
                    }
                    return answers;
                })
                .thenApply(answers ->
                        answers.stream().map(ClientConnection::toReply).toList());
    }

    private interface Start<T> {
        CompletableFuture<T> get();
    }

    private <T> void start(Start<T> start, BiFunction<T, Throwable, List<Reply>> toReplies) {
        long number = ++runNumber;
        CompletableFuture<T> future;
        try {
            future = start.get();
        } catch (RuntimeException e) {
            future = CompletableFuture.failedFuture(e);
        }
        future.handle(toReplies).whenComplete((all, thrown) -> {
            if (thrown != null) {
                LOG.error("The answer of the log cannot be understood", thrown);
            }
            List<Reply> answers =
                    all != null ? all : repeat(Failures.uncertain("the answer was not understood"), repliesOfRun());
            if (channel.eventLoop().inEventLoop()) {
                complete(number, answers);
            } else {
                channel.eventLoop().execute(() -> complete(number, answers));
            }
        });
    }

    private void complete(long number, List<Reply> all) {
        if (number != runNumber || run.isEmpty()) {
            return; // already answered because of the timeout, or the client has disconnected
        }
        all.forEach(this::reply);
        finishRun();
        pump();
    }

    private void reply(Reply reply) {
        if (reply instanceof Reply.Failure) {
            server.info().count(reply);
        }
        replies.add(reply, state.protocol());
    }

    private boolean render() {
        boolean wrote = false;
        while (!replies.isEmpty() && channel.isWritable()) {
            ByteBuf out = channel.alloc().buffer();
            replies.render(out, RENDER_BYTES);
            channel.write(out, channel.voidPromise());
            wrote = true;
        }
        return wrote;
    }

    /**
     * Closes the connection after the last reply. If a socket is closed with unread bytes, TCP resets the connection,
     * and the client may lose the last reply. Input is therefore read and discarded until the client closes its side,
     * for a limited time.
     */
    private void closeAfterLastReply() {
        closing = true;
        ChannelFuture written = channel.writeAndFlush(channel.alloc().buffer(0));
        if (clientEnded || !(channel instanceof DuplexChannel duplex)) {
            written.addListener(ChannelFutureListener.CLOSE);
            return;
        }
        written.addListener(done -> duplex.shutdownOutput());
        channel.config().setAutoRead(true);
        long millis = server.isDraining() ? LINGER_WHILE_DRAINING_MILLIS : LINGER_MILLIS;
        Future<?> end = channel.eventLoop().schedule(() -> channel.close(), millis, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> end.cancel(false));
    }

    private void throttle() {
        boolean full = queue.size() >= Limits.MAX_WAITING || queuedBytes >= Limits.MAX_WAITING_BYTES;
        if (closing) {
            return;
        }
        boolean read = !full && !inputEnded && channel.isWritable();
        if (channel.config().isAutoRead() != read && channel.isActive()) {
            channel.config().setAutoRead(read);
        }
    }

    private Waiting unqueue() {
        Waiting waiting = queue.remove();
        queuedBytes -= waiting.charge();
        return waiting;
    }

    private void dequeue() {
        server.budget().giveBack(unqueue().charge());
    }

    private void dropWaiting() {
        while (!queue.isEmpty()) {
            dequeue();
        }
    }

    private void finishRun() {
        for (Waiting waiting : run) {
            server.budget().giveBack(waiting.charge());
        }
        run.clear();
        transacts = false;
    }

    private static List<Reply> repeat(Reply reply, int times) {
        List<Reply> all = new ArrayList<>(times);
        for (int i = 0; i < times; i++) {
            all.add(reply);
        }
        return all;
    }

    private static Reply toReply(Answer answer) {
        if (answer instanceof Answer.Done) {
            return Reply.OK;
        } else if (answer instanceof Answer.Number number) {
            return new Reply.Number(number.value());
        } else if (answer instanceof Answer.Bytes bytes) {
            return new Reply.Bulk(bytes.value());
        } else if (answer instanceof Answer.Many many) {
            List<Reply> items = new ArrayList<>(many.values().size());
            for (byte[] value : many.values()) {
                items.add(value == null ? Reply.NIL : new Reply.Bulk(value));
            }
            return new Reply.Items(items);
        } else if (answer instanceof Answer.Refused refused) {
            return switch (refused.reason()) {
                case NOT_AN_INTEGER -> Reply.error("value is not an integer or out of range");
                case OVERFLOW -> Reply.error("increment or decrement would overflow");
                case TOO_LONG ->
                    Reply.error("string exceeds maximum allowed size (" + Limits.MAX_ARGUMENT_BYTES + " bytes)");
            };
        }
        return Reply.NIL;
    }
}
