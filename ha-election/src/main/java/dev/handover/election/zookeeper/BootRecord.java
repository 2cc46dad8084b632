package dev.handover.election.zookeeper;

import dev.handover.election.zookeeper.internal.Content;
import dev.handover.election.zookeeper.internal.MalformedContentException;
import java.util.UUID;

/**
 * The content of a replica's own znode: the last boot counter, the previous one, and the store that has recorded it.
 * Because of the recorder, a repeated attempt after a lost answer is not mistaken for a volume that was rolled back.
 */
record BootRecord(long bootCounter, long previous, UUID recorder) {
    private static final int FORMAT = 1;

    byte[] encode() {
        return Content.ofFormat(FORMAT)
                .with("bootCounter", bootCounter)
                .with("previous", previous)
                .with("recorder", recorder)
                .encode();
    }

    static BootRecord decode(byte[] bytes) throws MalformedContentException {
        Content content = Content.decode(bytes, FORMAT);
        BootRecord bootRecord = new BootRecord(
                content.takeLong("bootCounter"), content.takeLong("previous"), content.takeUuid("recorder"));
        content.expectNoMore();
        return bootRecord;
    }
}
