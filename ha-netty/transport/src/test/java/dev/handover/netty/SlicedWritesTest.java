package dev.handover.netty;

import static dev.handover.netty.SlicedWrites.SLICE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SlicedWritesTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ByteArrayOutputStream passed = new ByteArrayOutputStream();
    private final List<Integer> sizes = new ArrayList<>();
    private final List<ChannelPromise> unflushed = new ArrayList<>();

    @BeforeEach
    void connect() {
        channel.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
                ByteBuf bytes = (ByteBuf) message;
                sizes.add(bytes.readableBytes());
                passed.writeBytes(ByteBufUtil.getBytes(bytes));
                bytes.release();
                unflushed.add(promise);
            }

            @Override
            public void flush(ChannelHandlerContext context) {
                unflushed.forEach(ChannelPromise::setSuccess);
                unflushed.clear();
            }
        });
        channel.pipeline().addLast(new SlicedWrites(channel));
    }

    @AfterEach
    void release() {
        channel.finishAndReleaseAll();
    }

    /** Writes through the pipeline, because the embedded channel's own method would also run the loop's tasks. */
    private ChannelFuture write(ByteBuf bytes) {
        return channel.pipeline().writeAndFlush(bytes);
    }

    @Test
    void shouldPassASmallMessageAtOnce() {
        assertThat(write(Unpooled.wrappedBuffer(new byte[100])).isSuccess()).isTrue();
    }

    @Test
    void shouldSendALargeMessageWithoutAFurtherFlush() {
        ChannelFuture result = write(Unpooled.wrappedBuffer(new byte[3 * SLICE_BYTES]));
        assertThat(sizes).isEmpty();

        while (channel.runScheduledPendingTasks() >= 0) {}

        assertThat(result.isSuccess()).isTrue();
    }

    @Test
    void shouldKeepTheOrderOfMessagesOfAnySizeAndPassThemInSlices() {
        Random random = new Random(Repetitions.seed());
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        List<ChannelFuture> results = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            byte[] message = new byte[random.nextInt(1 << random.nextInt(21))];
            random.nextBytes(message);
            written.writeBytes(message);
            results.add(write(Unpooled.wrappedBuffer(message)));
            if (random.nextInt(4) == 0) {
                channel.runScheduledPendingTasks();
            }
        }
        while (channel.runScheduledPendingTasks() >= 0) {}

        assertThat(passed.toByteArray()).isEqualTo(written.toByteArray());
        assertThat(sizes).allMatch(size -> size <= SLICE_BYTES);
        assertThat(results).allMatch(ChannelFuture::isSuccess);
        assertThat(channel.isWritable()).isTrue();
    }

    @Test
    void shouldMakeTheSenderWaitWhenManyMessagesExceedASlice() {
        for (int i = 0; i < 1024; i++) {
            write(Unpooled.wrappedBuffer(new byte[1024]));
        }

        assertThat(passed.size()).isEqualTo(SLICE_BYTES);
        assertThat(channel.isWritable()).isFalse();
    }

    @Test
    void shouldReleaseWhatWaitsWhenTheConnectionIsLost() {
        ByteBuf large = Unpooled.wrappedBuffer(new byte[2 * SLICE_BYTES]);
        ChannelFuture result = write(large);

        channel.pipeline().firstContext().close();
        channel.runPendingTasks();

        assertThat(result.isDone()).isTrue();
        assertThat(large.refCnt()).isZero();
    }
}
