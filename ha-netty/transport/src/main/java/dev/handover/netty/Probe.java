package dev.handover.netty;

import dev.handover.NodeId;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.transport.Hello;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Finds out which process listens at an address. It sends a greeting, reads the answer and closes the connection. The
 * handshake is never completed, so the other side, of any release, keeps its present connections. Runs on the event
 * loop.
 */
final class Probe extends ChannelInboundHandlerAdapter implements FrameDecoder.Sink, Authentication.Outcome {
    private static final Logger LOG = Loggers.of(NettyTransport.class);

    /**
     * Maximum time for the connection. A node that has moved because its host is gone waits this long for the old
     * address. A lost packet is sent again within this time.
     */
    private static final int MAX_CONNECT_MILLIS = 1500;

    /**
     * The result of a probe.
     *
     * @param hello the greeting of the process; null if it has sent none
     * @param refusal why the process has refused the greeting; empty if it has not
     * @param dropped whether the connection was accepted and then closed without an answer
     */
    record Answer(@Nullable Hello hello, String refusal, boolean dropped) {
        static final Answer NONE = new Answer(null, "", false);
        static final Answer DROPPED = new Answer(null, "", true);
    }

    private final Hub hub;
    private final Hello greeting;
    private final NodeId addressee;
    private final CompletableFuture<Answer> answer;
    private final Channel channel;
    private final FrameDecoder decoder;
    private final Authentication authentication;

    private Probe(Hub hub, Channel channel, Hello greeting, NodeId addressee, CompletableFuture<Answer> answer) {
        this.hub = hub;
        this.channel = channel;
        this.greeting = greeting;
        this.addressee = addressee;
        this.answer = answer;
        decoder = new FrameDecoder(this, hub.maxGreetingBytes());
        authentication = new Authentication(hub.forAuthentication(), channel, decoder, this);
    }

    /**
     * Greets the addressee at a resolved address.
     *
     * @return completes on any thread, with {@link Answer#NONE} if there is no connection or no answer within the
     *     time-out of a handshake
     */
    static CompletableFuture<Answer> ask(
            Hub hub, Bootstrap dialer, InetSocketAddress at, Hello greeting, NodeId addressee) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        int connectMillis = (int)
                Math.min(MAX_CONNECT_MILLIS, hub.options().handshakeTimeout().toMillis());
        ChannelFuture dialling = dialer.clone()
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMillis)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        Probe probe = new Probe(hub, channel, greeting, addressee, answer);
                        probe.authentication.dial(addressee, at);
                        channel.pipeline().addLast(probe.decoder, probe);
                    }
                })
                .connect(at);
        dialling.addListener((ChannelFutureListener) dialled -> {
            if (dialled.isSuccess()) {
                dialled.channel().closeFuture().addListener(closed -> answer.complete(Answer.DROPPED));
            } else {
                LOG.debug("{}: no process answers at {}", hub.greeting().node(), at, dialled.cause());
                answer.complete(Answer.NONE);
            }
        });
        answer.whenComplete((given, failure) -> dialling.channel().close());
        return answer;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.executor()
                .schedule(
                        () -> answer.complete(Answer.NONE),
                        hub.options().handshakeTimeout().toNanos(),
                        TimeUnit.NANOSECONDS);
        authentication.begin();
    }

    @Override
    public void unproven(String reason) {
        decoder.stop();
        answer.complete(Answer.NONE);
    }

    @Override
    public void proven() {
        ByteBuf frame = channel.alloc().directBuffer(512);
        frame.writeInt(0).writeByte(Wire.HELLO);
        Greeting.encode(greeting, addressee, frame);
        frame.setInt(0, frame.readableBytes() - Wire.LENGTH_BYTES);
        channel.writeAndFlush(frame);
    }

    @Override
    public void frame(int type, ByteBuf body) throws WireFormatException {
        WireReader in = new WireReader(body);
        if (authentication.refusesFrame()) {
            return;
        }
        answer.complete(
                switch (type) {
                    case Wire.HELLO -> new Answer(Greeting.decode(in).hello(), "", false);
                    case Wire.REFUSE -> new Answer(null, in.text("refuse.reason", Wire.MAX_TEXT_BYTES), false);
                    default -> Answer.NONE;
                });
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        LOG.debug("{}: the process at {} gives no answer", hub.greeting().node(), context.channel(), failure);
        answer.complete(Answer.DROPPED);
    }
}
