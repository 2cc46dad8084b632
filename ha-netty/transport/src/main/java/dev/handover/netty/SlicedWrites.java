package dev.handover.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.CoalescingBufferQueue;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;

/**
 * Passes at most one slice of a connection's bytes to TLS in each turn of the event loop.
 *
 * <p>TLS encrypts all that it gets before it sends any of it. That takes about 30 ms for each MiB until the JVM has
 * optimized the cipher. Without slices, both sides would take this time for silence, and so would all other peers of
 * the sender. A close discards what waits, so await the last write before it. Confined to the event loop.
 */
final class SlicedWrites extends ChannelOutboundHandlerAdapter {
    static final int SLICE_BYTES = 256 << 10;

    /** What waits here counts towards the channel's writability. */
    private final CoalescingBufferQueue waiting;

    /** Bytes since the last planned turn. So even light traffic waits for the next turn once in each slice. */
    private int passedBytes;

    private boolean isTurnPlanned;

    SlicedWrites(Channel channel) {
        waiting = new CoalescingBufferQueue(channel, 4, true);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ByteBuf bytes = (ByteBuf) message;
        if (!isTurnPlanned && bytes.readableBytes() <= SLICE_BYTES - passedBytes) {
            passedBytes += bytes.readableBytes();
            context.write(bytes, promise);
        } else {
            waiting.add(bytes, promise);
            planTurn(context);
        }
    }

    private void planTurn(ChannelHandlerContext context) {
        if (!isTurnPlanned) {
            isTurnPlanned = true;
            // Unlike a task from execute, a scheduled one runs only after the loop has polled its sockets.
            context.executor().schedule(() -> passSlice(context), 0, TimeUnit.NANOSECONDS);
        }
    }

    private void passSlice(ChannelHandlerContext context) {
        if (context.isRemoved()) {
            return;
        }
        ChannelPromise written = context.newPromise();
        ByteBuf slice = waiting.remove(SLICE_BYTES, written);
        passedBytes = slice.readableBytes();
        context.write(slice, written);
        isTurnPlanned = false;
        if (!waiting.isEmpty()) {
            planTurn(context);
        }
        context.flush();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        waiting.releaseAndFailAll(new ClosedChannelException());
    }
}
