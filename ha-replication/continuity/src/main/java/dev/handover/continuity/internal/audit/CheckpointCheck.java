package dev.handover.continuity.internal.audit;

import dev.handover.evidence.internal.ChainCheck.Finding;
import dev.handover.evidence.internal.Checkpoint;
import dev.handover.evidence.internal.HashedRecord;
import dev.handover.evidence.internal.SignedCheckpoint;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares the records of an export with the checkpoints in a log. The log may have checkpoints of several chains,
 * because a new chain begins when the configuration store is lost. Checkpoints of preview 2 do not name their
 * chain. Needed for preview-2/stored-history.zip.
 */
public final class CheckpointCheck {
    private final List<HashedRecord> links;
    private final List<PublicKey> keys;
    private final long first;
    private final long last;

    private CheckpointCheck(List<HashedRecord> links, List<PublicKey> keys) {
        this.links = links;
        this.keys = keys;
        first = links.isEmpty() ? 1 : links.get(0).number();
        last = links.isEmpty() ? 0 : links.get(links.size() - 1).number();
    }

    /** Returns the first record that contradicts a checkpoint; null if there is none. */
    public static @Nullable Finding compare(
            List<HashedRecord> links, List<SignedCheckpoint> checkpoints, List<PublicKey> keys) {
        if (checkpoints.isEmpty()) {
            return null;
        }
        CheckpointCheck check = new CheckpointCheck(links, keys);
        List<SignedCheckpoint> own = new ArrayList<>(checkpoints);
        own.sort(Comparator.comparing(each -> each.checkpoint().number()));
        List<SignedCheckpoint> others = check.ofOtherChains(own);
        own.removeAll(others);
        Finding finding = own.isEmpty() ? null : check.compare(own);
        return finding != null ? finding : check.compareBeginning(own, others);
    }

    /**
     * Returns the checkpoints of other chains. If the export has no records, it could be of any chain, and the result
     * is empty.
     */
    private List<SignedCheckpoint> ofOtherChains(List<SignedCheckpoint> checkpoints) {
        Set<String> chains = new HashSet<>();
        links.forEach(link -> chains.add(link.chain()));
        chains.remove("");
        if (chains.isEmpty()) {
            return List.of();
        }
        boolean isNamed = checkpoints.stream()
                .anyMatch(each -> chains.contains(each.checkpoint().chain()));
        boolean isOlder = checkpoints.stream()
                .map(SignedCheckpoint::checkpoint)
                .anyMatch(each -> each.chain().isEmpty()
                        && each.number() > 0
                        && each.hash().equals(hash(each.number())));
        if (!isNamed || isOlder) { // older releases have written at least a part of the chain
            chains.add("");
        }
        return checkpoints.stream()
                .filter(each -> !chains.contains(each.checkpoint().chain()))
                .toList();
    }

    /** Returns the hash of a record; null if the export does not contain it. */
    private @Nullable String hash(long number) {
        if (number == 0) {
            return HashedRecord.NO_HASH;
        } else if (number == first - 1 && !links.isEmpty()) {
            return links.get(0).previous();
        }
        return number < first || number > last
                ? null
                : links.get((int) (number - first)).hash();
    }

    private @Nullable Finding compare(List<SignedCheckpoint> checkpoints) {
        long good = first - 1;
        boolean isUsed = false;
        for (SignedCheckpoint each : checkpoints) {
            Checkpoint checkpoint = each.checkpoint();
            long number = checkpoint.number();
            if (!keys.isEmpty() && each.hasSignature() && keys.stream().noneMatch(each::isSignedBy)) {
                return new Finding(
                        Math.max(1, number),
                        "the checkpoint of record " + number + " is not signed by the key: " + each);
            } else if (number > last) {
                return new Finding(
                        last + 1,
                        (last == 0 ? "the export is empty" : "the export ends with record " + last)
                                + ", and the checkpoint is of record " + number
                                + ": record " + (last + 1)
                                + " was cut off, or the export was made before the checkpoint");
            } else if (number >= first - 1) {
                if (!checkpoint.hash().equals(hash(number))) {
                    return new Finding(Math.min(good + 1, number), changed(good, checkpoint));
                }
                isUsed = true;
                good = Math.max(good, number);
            }
        }
        long newest = checkpoints.get(checkpoints.size() - 1).checkpoint().number();
        return isUsed
                ? null
                : new Finding(
                        newest,
                        "the checkpoint is of record " + newest + ", which is not kept any more: the export begins with"
                                + " record " + first + "; use a later checkpoint");
    }

    private static String changed(long good, Checkpoint checkpoint) {
        long number = checkpoint.number();
        return "record " + number + " is not the one of the checkpoint: "
                + (good + 1 >= number ? "it" : "a record from " + (good + 1) + " to " + number)
                + " was changed, and the chain was written again"
                + (checkpoint.chain().isEmpty()
                        ? "; or the configuration store was lost between the checkpoint and the export: then use only"
                                + " checkpoints from after the loss, or from before it, as the export is"
                        : "");
    }

    /**
     * Returns a finding if checkpoints of other chains are about records of this export that have no earlier checkpoint
     * of their own chain. Otherwise, an attacker who can write to the store could hide forged records by giving their
     * chain another id.
     */
    private @Nullable Finding compareBeginning(List<SignedCheckpoint> own, List<SignedCheckpoint> others) {
        long begin = own.stream()
                .mapToLong(each -> each.checkpoint().number())
                .filter(number -> number >= Math.max(1, first - 1))
                .min()
                .orElse(Long.MAX_VALUE);
        for (SignedCheckpoint each : others) {
            long number = each.checkpoint().number();
            if (own.isEmpty() || number >= first && number < begin) {
                return new Finding(
                        Math.max(first, Math.min(number, last)),
                        "the checkpoint of record " + number + " is of another chain"
                                + (own.isEmpty() ? "" : ", and those of this one begin with record " + begin)
                                + ": the records were forged, or the configuration store was lost and they started"
                                + " again; give the logs of all nodes from the time in which the records were written");
            }
        }
        return null;
    }
}
