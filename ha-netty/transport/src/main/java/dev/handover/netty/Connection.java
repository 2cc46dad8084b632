package dev.handover.netty;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.io.internal.IoErrors;
import dev.handover.netty.internal.Inquiry;
import dev.handover.netty.internal.ProcessKey;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Hello;
import dev.handover.replication.transport.internal.PeerTrust;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A connection, from its first byte to its last: the handshake that {@link Wire} shows, then messages. Confined to the
 * event loop.
 */
final class Connection extends ChannelInboundHandlerAdapter implements FrameDecoder.Sink, Authentication.Outcome {
    private static final int TICKS_PER_SILENCE = 4;
    private static final int MAX_UTF8_BYTES = 3;
    private static final long PART_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private enum Phase {
        /** Waits for the peer's HELLO. */
        GREETING,
        /** Waits until the peer's key and its HELLO can be judged. */
        EXAMINING,
        /** Both sides have sent HELLO. Waits for READY. */
        DECISION,
        /**
         * The handshake is complete, but the pair has another connection. This one is kept until it is clear which of
         * the two works.
         */
        HELD,
        /** Established: this is the pair's only connection. */
        STANDING,
        /** Accepted, and nothing has arrived in time. It may be a peer's {@link IdleConnection}. */
        IDLE,
        /** Closed. Everything that still arrives is discarded. */
        CLOSED
    }

    private final Hub hub;
    private final Channel channel;
    private final @Nullable Peer dialled;
    private final FrameDecoder decoder;
    private final SendQueue outbox;
    private final List<GroupOfPeer> groups = new ArrayList<>();
    private final Authentication authentication;
    private Phase phase = Phase.GREETING;
    /** Whether messages were passed on since the last read was complete. */
    private boolean toldMessages;

    /** Whether a frame was complete since the last read was complete. */
    private boolean sawFrame;
    /** Whether a message has arrived only in part; since when, and when to report this next. */
    private boolean partial;

    private long partialSinceNanos;
    private long nextPartNanos;

    private @Nullable Hello hello;
    private @Nullable ScheduledFuture<?> timer;
    private boolean heard;
    private long lastHeardNanos;
    private long lastTickNanos;

    private record GroupOfPeer(GroupId group, ReplicaId from) {}

    /** Creates a connection that is not active yet. {@code dialled} is null if it was accepted. */
    Connection(Hub hub, Channel channel, @Nullable Peer dialled) {
        this.hub = hub;
        this.channel = channel;
        this.dialled = dialled;
        decoder = new FrameDecoder(this, hub.maxGreetingBytes());
        outbox = new SendQueue(channel, hub.options().maxQueuedBytes(), this::failed);
        authentication = new Authentication(hub.forAuthentication(), channel, decoder, this);
        if (dialled == null) {
            authentication.accept();
        } else {
            authentication.dial(
                    dialled.id(), Objects.requireNonNull(dialled.dial().target()));
        }
        channel.pipeline().addLast(decoder, this);
    }

    Channel channel() {
        return channel;
    }

    SendQueue outbox() {
        return outbox;
    }

    @Nullable
    Peer dialled() {
        return dialled;
    }

    /** Returns the peer's greeting; null before it has arrived. */
    @Nullable
    Hello hello() {
        return hello;
    }

    /** Returns a number that only the other process has; null if it has shown none. */
    @Nullable
    UUID otherProcess() {
        return authentication.otherProcess();
    }

    boolean isUnproven() {
        return phase != Phase.IDLE && authentication.isPending();
    }

    boolean isStanding() {
        return phase == Phase.STANDING;
    }

    /**
     * Returns whether the other process seems to run, because it has sent something within the time in which an idle
     * process does. Also sends a message, which ends the connection if the process no longer exists.
     */
    boolean isAlive() {
        if (phase != Phase.STANDING) {
            return false;
        }
        writeFrame(Wire.PING);
        return heard
                || System.nanoTime() - lastHeardNanos
                        < hub.options().silenceTimeout().toNanos() / 2;
    }

    // ---- events from Netty

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (dialled != null && channel.localAddress().equals(channel.remoteAddress())) {
            // TCP can connect a socket to itself if no process listens at the port and the socket gets this very port.
            drop();
            dialled.dial().metItself();
            return;
        }
        if (!hub.opened(this)) {
            drop();
            return;
        }
        timer = schedule(this::timedOut, hub.options().handshakeTimeout().toNanos());
        if (dialled != null) {
            dialled.dial().active(this);
            authentication.begin();
        }
    }

    private void timedOut() {
        if (dialled == null && !heard) {
            phase = Phase.IDLE;
            decoder.stop();
            hub.keepIdle(this);
            return;
        }
        String reason = "the handshake was not finished within "
                + hub.options().handshakeTimeout().toMillis() + " ms";
        if (dialled != null) { // an accepted connection may be a port check
            hub.handshakeTimedOut(dialled.id(), reason);
        }
        close(reason);
    }

    private void drop() {
        phase = Phase.CLOSED;
        decoder.stop();
        channel.config().setOption(ChannelOption.SO_LINGER, 0);
        channel.close();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        heard = true;
        if (phase == Phase.IDLE) {
            close("the handshake has begun too late");
        } else if (toldMessages) {
            toldMessages = false;
            hub.receivedAll();
        } else if (phase == Phase.STANDING && !sawFrame) {
            partCame();
        }
        sawFrame = false;
    }

    /**
     * Called when bytes have arrived, but no complete message: periodically, until the message has taken as long as
     * silence is allowed to last.
     */
    private void partCame() {
        long now = System.nanoTime();
        if (!partial) {
            partial = true;
            partialSinceNanos = now;
            nextPartNanos = now + PART_NANOS;
        } else if (now - nextPartNanos >= 0
                && now - partialSinceNanos < hub.options().silenceTimeout().toNanos()) {
            nextPartNanos = now + PART_NANOS;
            hub.receiving(greetedHello().node());
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            outbox.writable();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        close("closed by the other side");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        Throwable cause =
                failure instanceof DecoderException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof WireFormatException) {
            malformed(String.valueOf(cause.getMessage()));
        } else if (cause instanceof SSLException tls && hello == null) {
            String refusal = Tls.explain(tls);
            if (refusal == null) {
                close("closed by the other side during the handshake: " + tls.getMessage());
            } else if (tls instanceof NotSslRecordException && hub.tls() == null) {
                unproven(ProcessKey.NO_TLS);
            } else {
                untrusted(refusal);
            }
        } else if (cause instanceof IOException) {
            close("lost: " + IoErrors.reason(cause));
        } else {
            failed(cause);
        }
    }

    /**
     * Tells a peer without TLS the reason in plain text. Otherwise it would see a connection that closes without a
     * reason.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        ChannelHandlerContext tls = context.pipeline().context(SslHandler.class);
        if (dialled == null
                && tls != null
                && event instanceof SslHandshakeCompletionEvent end
                && end.cause() instanceof NotSslRecordException) {
            tls.writeAndFlush(refusal(hub.tls() == null ? authentication.requirement() : Tls.SPOKEN_HERE));
        }
    }

    @Override
    public void frame(int type, ByteBuf body) throws WireFormatException {
        WireReader in = new WireReader(body);
        partial = false;
        sawFrame = true;
        if (authentication.refusesFrame()) {
            return;
        }
        switch (type) {
            case Wire.HELLO -> {
                expect(Phase.GREETING, "HELLO", in);
                greeted(Greeting.decode(in));
            }
            case Wire.INQUIRY -> {
                expect(Phase.GREETING, "INQUIRY", in);
                inquired(in);
            }
            case Wire.READY -> {
                expect(Phase.DECISION, "READY", in);
                in.end();
                ready();
            }
            case Wire.REFUSE -> refusedWith(in.text("refuse.reason", Wire.MAX_TEXT_BYTES));
            case Wire.GROUP -> {
                expect(Phase.STANDING, "GROUP", in);
                group(in);
            }
            case Wire.PING -> in.end();
            default -> {
                expect(Phase.STANDING, "message", in);
                message(type, in);
            }
        }
    }

    // ---- handshake

    @Override
    public void proven() {
        if (phase == Phase.GREETING) {
            greet(Objects.requireNonNull(dialled).id());
        }
    }

    @Override
    public void unproven(String reason) {
        if (phase == Phase.CLOSED) {
            return;
        } else if (dialled == null) {
            refuse(authentication.requirement());
            hub.stranger(channel, reason);
        } else {
            dialled.dial().answeredWithoutProof(otherProcess());
            untrusted(reason);
        }
    }

    @Override
    public void unknownKey() {
        if (dialled != null && phase != Phase.CLOSED) {
            dialled.dial().answeredWithoutProof(otherProcess());
        }
    }

    /** Continues if the other side may speak as this node, and refuses it otherwise. */
    private void whenAdmitted(NodeId speaker, Runnable next) {
        phase = Phase.EXAMINING;
        authentication.admit(speaker, admitted -> {
            PeerTrust trust = hub.credentials().trust();
            if (phase != Phase.EXAMINING) {
                return; // closed meanwhile
            } else if (admitted) {
                next.run();
            } else if (speaker.equals(hub.self()) && trust != null && trust.announcesKeys()) {
                refuse(Hub.refusalOfOwnId(speaker)); // a real duplicate stops itself; a stranger must raise no alarm
                hub.rejected(speaker, "a process that has announced no key uses this node's id", channel);
            } else {
                unproven("it calls itself " + speaker + ", but " + authentication.requirement());
            }
        });
    }

    private void greet(NodeId addressee) {
        ByteBuf frame = channel.alloc().directBuffer(512);
        try {
            frame.writeInt(0);
            frame.writeByte(Wire.HELLO);
            Greeting.encode(hub.greeting(), addressee, frame);
            int length = frame.readableBytes() - Wire.LENGTH_BYTES;
            if (length > hub.maxGreetingBytes()) {
                throw new IllegalStateException(
                        "the greeting takes " + length + " bytes: too many groups for one node");
            }
            frame.setInt(0, length);
        } catch (RuntimeException e) {
            frame.release();
            failed(e);
            return;
        }
        channel.writeAndFlush(frame);
    }

    private void greeted(Greeting greeting) {
        if (hub.isOwnProbe(greeting)) {
            refuse("this is the process that asks");
            return;
        }
        whenAdmitted(greeting.speaker(), () -> hub.examine(greeting, this::judge));
    }

    private void judge(Greeting greeting) {
        if (phase != Phase.EXAMINING) {
            return; // closed meanwhile
        }
        Hello other = greeting.hello();
        Tls tls = hub.tls();
        String refusal = tls == null ? null : tls.refusalOf(channel, greeting.speaker());
        refusal = refusal == null ? hub.refusalOf(greeting, dialled, channel) : refusal;
        if (other == null || refusal != null) {
            String reason = refusal == null ? "not understood" : refusal;
            NodeId node = dialled == null ? greeting.speaker() : dialled.id();
            refuse(reason);
            hub.rejected(node, "refused by this node: " + reason, channel);
            return;
        }
        hello = other;
        if (dialled == null) {
            phase = Phase.DECISION;
            greet(other.node());
        } else if (dialled.isConnectedWithProcessOf(this)) {
            // READY would mean that this node has lost the established connection, which would then be replaced.
            dialled.dial().succeeded(this);
            close("this process is connected already");
        } else if (hub.decidesFor(other.node())) {
            dialled.offer(this);
        } else {
            phase = Phase.DECISION;
            writeFrame(Wire.READY);
        }
    }

    /** Answers a tool that knows only this node's address. It needs the credentials of all other requests. */
    private void inquired(WireReader in) throws WireFormatException {
        if (dialled != null) {
            throw in.error("INQUIRY", "does not belong on a dialled connection");
        }
        NodeId tool = NodeId.of(NodeId.TOOL + ".inquiry");
        whenAdmitted(tool, () -> direct(tool));
    }

    private void direct(NodeId tool) {
        Tls tls = hub.tls();
        String refusal = tls == null ? null : tls.refusalOf(channel, tool);
        byte[] directions = hub.directions().getBytes(StandardCharsets.UTF_8);
        if (refusal != null) {
            refuse(refusal);
            hub.stranger(channel, refusal);
        } else if (directions.length > Inquiry.MAX_TEXT_BYTES) {
            refuse("the address of the configuration store is too long to be sent; give --voters or --zookeeper");
        } else if (end("an inquiry was answered", false)) {
            finishWriting(textFrame(Wire.DIRECTIONS, directions));
        }
    }

    private void ready() {
        Hello other = greetedHello();
        Peer peer = hub.peer(other.node());
        if (dialled == null && hub.decidesFor(other.node())) {
            peer.offer(this);
        } else {
            peer.establish(this);
        }
    }

    /** Keeps this connection until the pair's other connection has ended. */
    void hold() {
        phase = Phase.HELD;
    }

    /** Tells the other side that the pair uses this connection. */
    void choose() {
        writeFrame(Wire.READY);
    }

    /** Establishes the connection: from now on, both sides send messages. */
    void stand() {
        cancelTimer();
        phase = Phase.STANDING;
        decoder.limit(hub.options().maxFrameBytes());
        ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
        if (tls != null) {
            channel.pipeline().addAfter(tls.name(), null, new SlicedWrites(channel));
        }
        lastTickNanos = System.nanoTime();
        lastHeardNanos = lastTickNanos;
        scheduleTick();
    }

    private void refusedWith(String reason) {
        NodeId node = dialled != null ? dialled.id() : hello != null ? hello.node() : null;
        if (phase == Phase.CLOSED) {
            return;
        }
        end("refused by the other side: " + reason, true);
        channel.close();
        if (node != null) {
            hub.rejected(node, "refused by " + node + ": " + reason, channel);
        }
    }

    // ---- messages

    private void group(WireReader in) throws WireFormatException {
        GroupId group = in.name("group.name", GroupId::of);
        ReplicaId from = new ReplicaId(greetedHello().node(), in.uuid("group.logId"));
        in.end();
        if (groups.size() == Wire.MAX_GROUPS) {
            throw in.error("group", "more than " + Wire.MAX_GROUPS + " on one connection");
        }
        groups.add(new GroupOfPeer(group, from));
    }

    private void message(int type, WireReader in) throws WireFormatException {
        int number = in.u16("message.group");
        if (number >= groups.size()) {
            throw in.error("message.group", number + " is unknown, there are " + groups.size());
        }
        GroupOfPeer sender = groups.get(number);
        Envelope envelope = new Envelope(sender.group(), sender.from(), MessageCodec.decode(type, in));
        toldMessages = true;
        if (!hub.received(envelope)) {
            close("a message was not taken here");
        }
    }

    private void scheduleTick() {
        timer = schedule(this::tick, hub.options().silenceTimeout().toNanos() / TICKS_PER_SILENCE);
    }

    private void tick() {
        long silence = hub.options().silenceTimeout().toNanos();
        long now = System.nanoTime();
        boolean paused = now - lastTickNanos > 2 * silence / TICKS_PER_SILENCE; // this process was paused, not the peer
        lastTickNanos = now;
        if (heard || paused) {
            heard = false;
            lastHeardNanos = now;
        } else if (now - lastHeardNanos >= silence) {
            close("nothing heard for " + hub.options().silenceTimeout());
            return;
        }
        if (!outbox.wroteSinceLastCall()) {
            writeFrame(Wire.PING);
        }
        scheduleTick();
    }

    // ---- end

    /** Closes the connection without a message to the other side. */
    void close(String reason) {
        if (end(reason, false)) {
            channel.close();
        }
    }

    /** Closes the connection and tells the other side why. That side will try again, after a longer pause. */
    void refuse(String reason) {
        if (end(reason, true)) {
            finishWriting(refusal(reason));
        }
    }

    private ByteBuf refusal(String reason) {
        return textFrame(Wire.REFUSE, shortened(reason));
    }

    private ByteBuf textFrame(int type, byte[] text) {
        ByteBuf frame = channel.alloc().directBuffer(Wire.LENGTH_BYTES + 1 + 2 + text.length);
        frame.writeInt(1 + 2 + text.length);
        frame.writeByte(type);
        frame.writeShort(text.length);
        frame.writeBytes(text);
        return frame;
    }

    /** Ends the connection for this node at once. Messages that wait are still written. */
    void closeGently(String reason) {
        boolean standing = phase == Phase.STANDING;
        if (end(reason, false)) {
            if (standing) {
                outbox.whenEmpty(() -> finishWriting(Unpooled.EMPTY_BUFFER));
                closeWithinTimeout();
            } else {
                channel.close();
            }
        }
    }

    private void malformed(String problem) {
        if (phase == Phase.CLOSED) {
            return;
        }
        NodeId node = dialled != null ? dialled.id() : hello != null ? hello.node() : null;
        String reason = "malformed " + problem;
        refuse(reason);
        if (node != null) {
            hub.rejected(node, reason, channel);
        } else {
            hub.stranger(channel, reason);
        }
    }

    /** Closes a connection whose other side is not trusted, so that there will be no greeting. */
    private void untrusted(String reason) {
        if (end(reason, true)) {
            channel.close();
            if (dialled != null) {
                hub.rejected(dialled.id(), reason, channel);
            } else {
                hub.stranger(channel, reason);
            }
        }
    }

    private void failed(Throwable failure) {
        if (phase != Phase.CLOSED) {
            hub.failed(this, failure);
            close("internal error: " + failure);
        }
    }

    /**
     * Closes the sending half first and lets the other side close the rest. Closing with unread bytes would discard
     * what was sent last.
     */
    private void finishWriting(ByteBuf last) {
        channel.writeAndFlush(last).addListener((ChannelFutureListener) written -> {
            if (written.isSuccess()) {
                ((DuplexChannel) channel).shutdownOutput();
            } else {
                channel.close();
            }
        });
        closeWithinTimeout();
    }

    private void closeWithinTimeout() {
        ScheduledFuture<?> bound =
                schedule(channel::close, hub.options().closeTimeout().toNanos());
        channel.closeFuture().addListener(closed -> bound.cancel(false));
    }

    private boolean end(String reason, boolean rejected) {
        if (phase == Phase.CLOSED) {
            return false;
        }
        boolean stood = phase == Phase.STANDING;
        phase = Phase.CLOSED;
        decoder.stop();
        cancelTimer();
        channel.closeFuture().addListener(closed -> outbox.close());
        hub.ended(this, stood, reason, rejected);
        return true;
    }

    // ---- helpers

    private void expect(Phase expected, String frame, WireReader in) throws WireFormatException {
        if (phase != expected) {
            throw in.error(frame, "does not belong in phase " + phase);
        }
    }

    /** Returns the peer's greeting, which must have arrived. */
    Hello greetedHello() {
        Hello result = hello;
        if (result == null) {
            throw new IllegalStateException("no greeting yet in phase " + phase);
        }
        return result;
    }

    private void writeFrame(int type) {
        ByteBuf frame = channel.alloc().directBuffer(Wire.LENGTH_BYTES + 1);
        frame.writeInt(1);
        frame.writeByte(type);
        channel.writeAndFlush(frame);
    }

    private static byte[] shortened(String reason) {
        String text = reason.length() * MAX_UTF8_BYTES <= Wire.MAX_TEXT_BYTES
                ? reason
                : reason.substring(0, Wire.MAX_TEXT_BYTES / MAX_UTF8_BYTES);
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private ScheduledFuture<?> schedule(Runnable task, long nanos) {
        return channel.eventLoop().schedule(task, nanos, TimeUnit.NANOSECONDS);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    @Override
    public String toString() {
        return (dialled == null ? "from " : "to ") + channel.remoteAddress();
    }
}
