package dev.handover.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.SampledTries;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.Message.Transferred;
import io.netty.buffer.Unpooled;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class MessageCodecTest {
    /**
     * An entry without a payload takes 53 bytes on the wire and 64 as an object, a reply 13 and 24, each with a
     * reference in a list.
     */
    private static final long OBJECT_FACTOR = 4;
    /** Reader, exception with its stack trace and text, list. */
    private static final long FIXED_BYTES = 32 << 10;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    @Provide
    Arbitrary<Message> messages() {
        return Messages.any();
    }

    @Provide
    Arbitrary<Integer> types() {
        return Arbitraries.oneOf(
                Arbitraries.integers().between(Wire.APPEND, Wire.ADMIN_REPLY),
                Arbitraries.integers().between(0, 255));
    }

    @Property
    @SampledTries
    void shouldReadWhatItWrote(@ForAll("messages") Message message) throws WireFormatException {
        byte[] bytes = Messages.encoded(message);
        assertThat(MessageCodec.size(message)).isEqualTo(bytes.length);
        Message read = MessageCodec.decode(MessageCodec.type(message), reader(bytes));
        assertThat(read).usingRecursiveComparison().isEqualTo(message);
    }

    @Example
    void shouldKnowEveryMessage() {
        List<Class<?>> leaves = new ArrayList<>();
        collect(Message.class, leaves);
        List<Class<?>> seen = new ArrayList<>();
        Messages.any()
                .sampleStream()
                .limit(2000)
                .map(Object::getClass)
                .distinct()
                .forEach(seen::add);
        assertThat(seen).containsExactlyInAnyOrderElementsOf(leaves);
    }

    private static void collect(Class<?> type, List<Class<?>> leaves) {
        if (type.isSealed()) {
            for (Class<?> permitted : type.getPermittedSubclasses()) {
                collect(permitted, leaves);
            }
        } else {
            leaves.add(type);
        }
    }

    @Property
    @SampledTries
    void shouldRefuseEveryPrefix(@ForAll("messages") Message message, @ForAll Random random) {
        byte[] bytes = Messages.encoded(message);
        byte[] cut = Arrays.copyOf(bytes, random.nextInt(bytes.length));
        assertThatThrownBy(() -> MessageCodec.decode(MessageCodec.type(message), reader(cut)))
                .isInstanceOf(WireFormatException.class);
    }

    @Property
    @SampledTries
    void shouldRefuseTrailingBytes(@ForAll("messages") Message message) {
        byte[] bytes = Messages.encoded(message);
        byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
        assertThatThrownBy(() -> MessageCodec.decode(MessageCodec.type(message), reader(longer)))
                .isInstanceOf(WireFormatException.class)
                .hasMessageContaining("1 bytes too many");
    }

    /**
     * What a release before {@link Message.Readiness} reads: two numbers, of which the first is the epoch that the
     * answer belongs to.
     */
    @Example
    void shouldSayWhetherAReplicaIsReadySoThatOlderReleasesIgnoreIt() {
        for (Message.ReadinessState state : Message.ReadinessState.values()) {
            Message readiness = new Message.Readiness(state, 7);
            assertThat(MessageCodec.type(readiness)).isEqualTo(MessageCodec.type(new Message.Resting(5, 7)));
            ByteBuffer body = ByteBuffer.wrap(Messages.encoded(readiness));
            assertThat(body.remaining()).isEqualTo(16);
            assertThat(body.getLong()).as("no epoch").isNegative();
        }
    }

    @Example
    void shouldSendTimingsInAFormThatOlderReleasesCanRead() {
        byte[] content = {1, 2, 3};
        Message timings = new Message.Timings(content);
        Message chunk = new Message.SnapshotChunk(UUID.fromString("74696d69-6e67-7300-0000-000000000000"), 0, content);
        assertThat(MessageCodec.type(timings)).isEqualTo(MessageCodec.type(chunk));
        assertThat(Messages.encoded(timings)).isEqualTo(Messages.encoded(chunk));
    }

    @Example
    void shouldRefuseMembersOutOfOrder() {
        UUID log = new UUID(1, 2);
        ReplicaId a = new ReplicaId(NodeId.of("a"), log);
        ReplicaId b = new ReplicaId(NodeId.of("b"), log);
        Transferred message = new Transferred(new VersionedConfiguration(
                new Configuration(log, 3, a, List.of(a, b), 1, 1, log, "transfer from b", 0, List.of(), 0), 4));
        byte[] bytes = Messages.encoded(message);
        int behind = 16 + 4 + 4 + 16 + 2 + "transfer from b".length() + 8 + 4;
        int second = bytes.length - behind - 1; // the name of b
        assertThat(bytes[second]).isEqualTo((byte) 'b');
        bytes[second - 19] = 'b';
        bytes[second] = 'a';
        assertThatThrownBy(() -> MessageCodec.decode(MessageCodec.type(message), reader(bytes)))
                .isInstanceOf(WireFormatException.class)
                .hasMessageContaining("not in ascending order");
    }

    @Property(tries = 5000)
    @SampledTries
    void shouldGiveAMessageOrATypedErrorForAnyBytes(@ForAll("types") int type, @ForAll byte[] bytes) {
        decodeWithinBounds(type, bytes);
    }

    @Property(tries = 5000)
    @SampledTries
    void shouldGiveAMessageOrATypedErrorForMutatedMessages(@ForAll("messages") Message message, @ForAll Random random) {
        byte[] bytes = Messages.encoded(message);
        for (int i = random.nextInt(4); i >= 0; i--) {
            bytes = mutated(bytes, random);
        }
        decodeWithinBounds(MessageCodec.type(message), bytes);
    }

    static byte[] mutated(byte[] bytes, Random random) {
        int at = random.nextInt(bytes.length + 1);
        byte[] result = bytes.clone();
        switch (random.nextInt(4)) {
            case 0 -> { // a flipped bit
                if (at < bytes.length) {
                    result[at] ^= (byte) (1 << random.nextInt(8));
                }
            }
            case 1 -> { // an extreme number
                for (int i = at; i < Math.min(at + 4, bytes.length); i++) {
                    result[i] = (byte) (i == at && random.nextBoolean() ? 0x7F : 0xFF);
                }
            }
            case 2 -> result = Arrays.copyOf(bytes, at);
            default -> {
                result = Arrays.copyOf(bytes, bytes.length + random.nextInt(20));
                for (int i = at; i < result.length; i++) {
                    result[i] = (byte) random.nextInt();
                }
            }
        }
        return result;
    }

    private static void decodeWithinBounds(int type, byte[] bytes) {
        Message message = null;
        WireFormatException error = null;
        long bound = FIXED_BYTES + OBJECT_FACTOR * bytes.length;
        long allocated = Long.MAX_VALUE;
        for (int i = 0; i < 3 && allocated > bound; i++) { // the first time the JVM may load and link what is needed
            WireReader reader = reader(bytes);
            long before = THREADS.getCurrentThreadAllocatedBytes();
            try {
                message = MessageCodec.decode(type, reader);
            } catch (WireFormatException e) {
                error = e;
            }
            allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
        }
        assertThat(allocated).isLessThanOrEqualTo(bound);
        if (message == null) {
            assertThat(error).hasMessageMatching("(?s).+ at byte \\d+: .+");
        } else {
            assertThat(Messages.encoded(message)).isEqualTo(bytes);
        }
    }

    private static WireReader reader(byte[] bytes) {
        return new WireReader(Unpooled.wrappedBuffer(bytes));
    }
}
