package dev.handover.continuity;

import dev.handover.continuity.internal.audit.CheckpointCheck;
import dev.handover.continuity.internal.audit.ScopeFields;
import dev.handover.evidence.internal.ChainCheck;
import dev.handover.evidence.internal.ChainCheck.Finding;
import dev.handover.evidence.internal.HashedRecord;
import dev.handover.evidence.internal.SignedCheckpoint;
import dev.handover.evidence.internal.StoredText;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of checking exported records: whether they are as they were written. Needs no cluster. Later releases may
 * add components.
 *
 * <p>A record has these fields:
 *
 * <ul>
 *   <li>{@code number}, {@code chain}, {@code oldest}, {@code previous}, {@code signature}, {@code hash}: the chain and
 *       its id, which the first record lacks. {@code oldest} is the first record that was kept at that time.
 *   <li>{@code kind}, {@code failure}, {@code detail}: {@code real}, {@code planned} or {@code drill}, and what was
 *       observed.
 *   <li>{@code group}, {@code from}, {@code to}, {@code epoch}, {@code observer}: the old and the new leader, and the
 *       node that wrote the record. An election has {@code election}, its znode, instead of {@code group}, and only the
 *       fields that a candidate can know.
 *   <li>{@code cluster}, {@code release}, {@code application}, {@code settings}: the cluster, the releases of Handover
 *       and of the state machine, and a digest of the node's settings.
 *   <li>{@code at}: when the new leader won, by its clock in UTC. Without a change of leader, when the event ended.
 *   <li>{@code suspectedMicros}, {@code wonMicros}, {@code recoveryMicros}: monotonic time from the loss of the old
 *       leader until it was suspected, until the new one won, and until it served.
 *   <li>{@code readMicros}: the same until callers were served, if a read or the loss of the live colour has shown it.
 *   <li>{@code knownIndex}, {@code lostEntries}: how far the observer knew the log, and how much of that was lost.
 *   <li>{@code targetMicros}, {@code result}: the target, if there is one, and whether it was met. The result
 *       {@code writes may be lost} means that entries after {@code knownIndex} may be missing.
 *   <li>{@code inSyncBefore}, {@code inSyncAfter}: the nodes with a copy before and after.
 *   <li>{@code untested}: failures about which the record says nothing.
 *   <li>{@code drillNumber}, {@code askedBy}: the drill that caused the event, and who requested it.
 * </ul>
 *
 * <p>A checkpoint in a log has the name of the records, the number and hash of the newest one, the id of the chain, and
 * the signature if there is a key. With its parts on separate lines, it is a C2SP checkpoint (c2sp.org/tlog-checkpoint)
 * with that hash in place of a Merkle root. Log lines may be escaped in JSON, prefixed, coloured or wrapped. The short
 * form of {@code Continuity.checkpoint()}, number and hexadecimal hash, is accepted too.
 *
 * <p>After a loss of the configuration store, a new chain begins with record 1 and another id. Check the export of each
 * chain separately, with the logs of all nodes. A chain of which the logs have no checkpoint is reported, because it
 * could be forged. Checkpoints of releases that did not name the chain count for every export, so leave out those of
 * the other chain.
 *
 * @param records number of lines that were read
 * @param first number of the oldest record; 0 if there is none
 * @param last number of the newest record; 0 if there is none
 * @param signedFrom number of the oldest record whose signature was checked; 0 if there is none
 * @param record number of the first record that was changed, removed, moved or cut off; null if nothing was found
 * @param problem what is wrong with it; null if nothing was found
 */
public record EvidenceCheck(
        int records, long first, long last, long signedFrom, @Nullable Long record, @Nullable String problem) {

    /**
     * Checks an export against checkpoints and signatures. An export without records is a finding.
     *
     * @param export lines of {@link Continuity#export}. Other programs may have changed line ends, blanks or quotes.
     *     Older exports may be joined in front of newer ones
     * @param checkpoints a text with checkpoints, such as a log; all of them are compared. If it is empty or null,
     *     missing records at the end are not detected
     * @param keys keys that may have signed; empty if signatures are not to be checked
     * @throws IllegalArgumentException if the text is not empty and has no checkpoint of these records
     */
    public static EvidenceCheck of(String export, @Nullable String checkpoints, List<PublicKey> keys) {
        Objects.requireNonNull(export, "export is null; give the lines of Continuity.export()");
        Objects.requireNonNull(keys, "keys is null; give an empty list if signatures are not to be checked");
        List<SignedCheckpoint> found = checkpoints == null ? List.of() : SignedCheckpoint.find(checkpoints);
        if (found.isEmpty() && checkpoints != null && !checkpoints.isEmpty()) {
            throw new IllegalArgumentException("there is no checkpoint in '"
                    + checkpoints.substring(0, Math.min(checkpoints.length(), 200)) + "'; the log has them in its lines"
                    + " 'recorded …', and 'ha-admin proofs' prints the newest");
        }
        return of(export, found, keys);
    }

    /**
     * Reads the text of a file for {@link #of}. The file may be in UTF-16, and may be compressed with gzip.
     *
     * @throws IOException if it cannot be read, or is compressed in another way
     */
    public static String text(Path file) throws IOException {
        return StoredText.read(file);
    }

    static EvidenceCheck of(String export, List<SignedCheckpoint> checkpoints, List<PublicKey> keys) {
        ChainCheck chain = ChainCheck.read(export);
        Finding finding = chain.finding();
        List<HashedRecord> links = chain.records();
        long signedFrom = 0;
        if (finding == null) {
            List<SignedCheckpoint> own =
                    checkpoints.stream().filter(each -> isOf(each, links)).toList();
            if (own.isEmpty() && !checkpoints.isEmpty()) {
                throw new IllegalArgumentException("the checkpoints are of '"
                        + checkpoints.get(0).origin() + "', which is another cluster than that of the records");
            }
            signedFrom = keys.isEmpty() ? 0 : firstSigned(links);
            finding = firstOf(
                    () -> keys.isEmpty() ? null : wrongSignature(links, keys),
                    () -> CheckpointCheck.compare(links, own, keys),
                    () -> keys.isEmpty() ? null : unsigned(links),
                    () -> links.isEmpty() ? new Finding(1, "there are no records, so nothing is verified") : null);
        }
        return new EvidenceCheck(
                chain.lines(),
                links.isEmpty() ? 0 : links.get(0).number(),
                links.isEmpty() ? 0 : links.get(links.size() - 1).number(),
                signedFrom,
                finding == null ? null : finding.record(),
                finding == null ? null : finding.problem());
    }

    private interface Step {
        @Nullable
        Finding find();
    }

    private static @Nullable Finding firstOf(Step... steps) {
        for (Step step : steps) {
            Finding finding = step.find();
            if (finding != null) {
                return finding;
            }
        }
        return null;
    }

    /**
     * Returns whether a checkpoint belongs to the cluster of the records. Logs of several clusters may be kept
     * together.
     */
    private static boolean isOf(SignedCheckpoint checkpoint, List<HashedRecord> links) {
        if (checkpoint.origin().isEmpty() || links.isEmpty()) {
            return true;
        }
        Object cluster = links.get(links.size() - 1).fields().get(ScopeFields.CLUSTER);
        return !(cluster instanceof String name)
                || SignedCheckpoint.origin(name).equals(checkpoint.origin());
    }

    private static long firstSigned(List<HashedRecord> links) {
        return links.stream()
                .filter(link -> link.signed() != null)
                .mapToLong(HashedRecord::number)
                .findFirst()
                .orElse(0);
    }

    private static @Nullable Finding wrongSignature(List<HashedRecord> links, List<PublicKey> keys) {
        for (HashedRecord link : links) {
            HashedRecord.Signed signed = link.signed();
            if (signed != null
                    && keys.stream()
                            .noneMatch(key -> SignedCheckpoint.isSigned(signed.content(), signed.signature(), key))) {
                return new Finding(
                        link.number(),
                        "record " + link.number() + " was changed, or signed with another key: its signature fits "
                                + (keys.size() == 1 ? "the key" : "none of the " + keys.size() + " keys") + " not");
            }
        }
        return null;
    }

    /**
     * Returns the first record that should have a signature and has none. Records before the first signature were
     * written before there was a key.
     */
    private static @Nullable Finding unsigned(List<HashedRecord> links) {
        long signedFrom = firstSigned(links);
        for (HashedRecord link : links) {
            if (signedFrom == 0 || link.number() > signedFrom && link.signed() == null) {
                return new Finding(
                        link.number(),
                        "record " + link.number() + " has no signature"
                                + (signedFrom == 0 ? ", nor has any other" : ", record " + signedFrom + " has one")
                                + ": a node without the key wrote it, or it was forged");
            }
        }
        return null;
    }

    /**
     * Returns what is wrong, with the first record concerned; empty if nothing was changed, removed, moved or cut off.
     */
    public Optional<String> finding() {
        return Optional.ofNullable(problem);
    }
}
