package dev.handover.netty;

import dev.handover.replication.protocol.internal.Message;
import io.netty.buffer.ByteBuf;

/**
 * Encodes the messages about the leases of followers in the frame of a {@link Message.Mismatch}, whose epoch is then a
 * code. The last release reads this form.
 */
final class LeaseCodec {
    private static final long WANTED = Wire.READINESS + 16;
    private static final long LENT = WANTED + 1;
    private static final long RECALL = WANTED + 2;
    private static final long RETURNED = WANTED + 3;

    private LeaseCodec() {}

    static void encode(Message.OfFollowerLease message, ByteBuf out) {
        if (message instanceof Message.LeaseWanted wish) {
            write(out, WANTED, wish.epoch(), wish.sentNanos(), wish.requestId());
        } else if (message instanceof Message.LeaseLent lease) {
            write(out, LENT, lease.requestId(), lease.durationNanos(), 0);
        } else if (message instanceof Message.LeaseRecall recall) {
            write(out, RECALL, recall.epoch(), recall.serial(), 0);
        } else if (message instanceof Message.LeaseReturned answer) {
            write(out, RETURNED, answer.epoch(), answer.serial(), 0);
        } else {
            throw new IllegalStateException(message.getClass() + " has no form on the wire");
        }
    }

    private static void write(ByteBuf out, long code, long first, long second, long third) {
        out.writeLong(code).writeLong(first).writeLong(second).writeLong(third).writeLong(0);
    }

    /** Returns the message that the frame stands for, which is the mismatch itself if it has not that form. */
    static Message decode(Message.Mismatch frame) {
        long code = frame.epoch();
        boolean isFilled = frame.round() == 0 && (code == WANTED || frame.hintEpoch() == 0);
        if (code < WANTED || code > RETURNED || !isFilled) {
            return frame;
        }
        long first = frame.prevIndex();
        long second = frame.hintIndex();
        if (code == WANTED) {
            return new Message.LeaseWanted(first, second, frame.hintEpoch());
        } else if (code == LENT) {
            return new Message.LeaseLent(first, second);
        }
        return code == RECALL ? new Message.LeaseRecall(first, second) : new Message.LeaseReturned(first, second);
    }
}
