package dev.handover.archive.internal.format;

import dev.handover.archive.ArchiveStore.Item;
import dev.handover.archive.internal.format.ArchiveAge.Mark;
import dev.handover.archive.internal.format.OtherHistory.End;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Everything that the archive of one history contained when the manifest was written, so that missing objects are
 * noticed. Only the newest manifest counts. A restore needs none.
 *
 * @param archivedTo last entry that was archived
 * @param keptFrom log objects that end at or before this index, and snapshots before it, may have been deleted because
 *     of their age; 0 if none were
 * @param items all snapshot and log objects. A log object may be missing if others have its entries. An object that was
 *     lost stays in the list
 * @param gaps entries that were never archived
 * @param lost those of the {@code items} that were deleted or damaged and could not be replaced
 * @param age how long this history has been archived
 * @param others the other histories of the group in the same place
 * @param otherSite ids of the nodes of the other site, separated by commas; empty if there is none, or it is not known
 */
public record ArchiveManifest(
        long archivedTo,
        long keptFrom,
        List<Item> items,
        List<Gap> gaps,
        List<Lost> lost,
        ArchiveAge age,
        List<OtherHistory> others,
        String otherSite) {
    /**
     * Entries that were never archived. The archive continues with a snapshot at {@code last}. The states from
     * {@code first} up to that snapshot cannot be restored.
     *
     * @param foundAtMillis wall clock when the gap was noticed
     */
    public record Gap(long first, long last, long foundAtMillis) {}

    /**
     * An object that could not be replaced.
     *
     * @param foundAtMillis age of the archive when the loss was noticed
     */
    public record Lost(String name, long foundAtMillis) {}

    /** Returns the encoded manifest. Later releases may add fields only at its end. */
    InputStream content() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        try {
            out.writeLong(archivedTo);
            out.writeLong(keptFrom);
            out.writeInt(items.size());
            for (Item item : items) {
                out.writeUTF(item.name());
                out.writeLong(item.bytes());
            }
            out.writeInt(gaps.size());
            for (Gap gap : gaps) {
                out.writeLong(gap.first());
                out.writeLong(gap.last());
                out.writeLong(gap.foundAtMillis());
            }
            out.writeInt(lost.size());
            for (Lost one : lost) {
                out.writeUTF(one.name());
                out.writeLong(one.foundAtMillis());
            }
            out.writeLong(age.millis());
            out.writeInt(age.marks().size());
            for (Mark mark : age.marks()) {
                out.writeLong(mark.millis());
                out.writeLong(mark.index());
            }
            out.writeInt(others.size());
            for (OtherHistory other : others) {
                out.writeUTF(other.lineage().toString());
                out.writeUTF(other.end().log());
                out.writeUTF(other.end().snapshot());
                out.writeUTF(other.end().manifest());
                out.writeLong(other.sinceMillis());
                out.writeBoolean(other.grown());
            }
            out.writeUTF(otherSite);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen with an array
        }
        return new ByteArrayInputStream(bytes.toByteArray());
    }

    /** Reads and verifies a whole manifest. */
    public static ArchiveManifest read(ObjectReader object) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(object.readAllBytes()));
        long archivedTo = in.readLong();
        long keptFrom = in.readLong();
        List<Item> items = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            items.add(new Item(in.readUTF(), in.readLong()));
        }
        List<Gap> gaps = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            gaps.add(new Gap(in.readLong(), in.readLong(), in.readLong()));
        }
        if (in.available() == 0) { // only builds before preview 2 ended here
            return new ArchiveManifest(archivedTo, keptFrom, items, gaps, List.of(), ArchiveAge.NEW, List.of(), "");
        }
        List<Lost> lost = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            lost.add(new Lost(in.readUTF(), in.readLong()));
        }
        long age = in.readLong();
        List<Mark> marks = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            marks.add(new Mark(in.readLong(), in.readLong()));
        }
        List<OtherHistory> others = new ArrayList<>(); // missing in preview-2/stored-history.zip
        for (int left = in.available() == 0 ? 0 : in.readInt(); left > 0; left--) {
            others.add(new OtherHistory(
                    UUID.fromString(in.readUTF()),
                    new End(in.readUTF(), in.readUTF(), in.readUTF()),
                    in.readLong(),
                    in.readBoolean()));
        }
        String otherSite = in.available() == 0 ? "" : in.readUTF(); // missing in preview-3/stored-history.zip
        return new ArchiveManifest(
                archivedTo, keptFrom, items, gaps, lost, new ArchiveAge(age, marks), others, otherSite);
    }
}
