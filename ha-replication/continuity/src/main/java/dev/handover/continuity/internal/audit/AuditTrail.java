package dev.handover.continuity.internal.audit;

import dev.handover.GroupId;
import dev.handover.continuity.Failure;
import dev.handover.continuity.internal.audit.Failover.Identity;
import dev.handover.continuity.internal.support.SharedRecord;
import dev.handover.evidence.EvidenceSigner;
import dev.handover.evidence.internal.Checkpoint;
import dev.handover.evidence.internal.FlatJson;
import dev.handover.evidence.internal.HashedRecord;
import dev.handover.evidence.internal.RecordChain;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All records of a cluster, which are stored together as one record of its configuration store. Immutable. Text in
 * UTF-8:
 *
 * <pre>
 * format=1
 * since 1766385710123              milliseconds since 1970, a minute before the begin; nothing older is recorded
 * gone orders 7 1766385712456      newest record of a group that was removed from the chain: epoch and time
 * proof {"number":3,...}           removed from the chain, but still the last real failover or drill of its kind
 * {"number":17,...}                the chain, oldest first
 * </pre>
 */
public final class AuditTrail {
    /** Name of the record. */
    public static final String RECORD = "failovers";

    private static final String FORMAT = "format=1";
    private static final String SINCE = "since ";
    private static final String GONE = "gone ";
    private static final String PROOF = "proof ";

    /**
     * Tolerance for differences between the nodes' clocks. Changes that seem to have happened this long before the
     * beginning are recorded, too.
     */
    private static final long CLOCKS_MILLIS = 60_000;

    /** Maximum size of the chain in bytes. */
    private static final int MAX_CHAIN = 96 << 10;
    /** Maximum size in bytes of the {@code gone} lines. */
    private static final int MAX_GONE = 96 << 10;

    private final long sinceMillis;
    private final Map<GroupId, Identity> gone;
    private final List<AuditRecord> proofs;
    private final List<AuditRecord> chain;
    private final Set<Identity> known = new HashSet<>();

    private AuditTrail(
            long sinceMillis, Map<GroupId, Identity> gone, List<AuditRecord> proofs, List<AuditRecord> chain) {
        this.sinceMillis = sinceMillis;
        this.gone = gone;
        this.proofs = List.copyOf(proofs);
        this.chain = List.copyOf(chain);
        failovers().forEach(failover -> known.add(failover.identity()));
    }

    /** Returns the stored format. If there is no trail yet, a new one has records from the given time on. */
    public static SharedRecord.Format<AuditTrail> format(long beginMillis) {
        return new SharedRecord.Format<>() {
            @Override
            public AuditTrail begin() {
                return AuditTrail.begin(beginMillis);
            }

            @Override
            public AuditTrail decode(byte[] record) {
                return AuditTrail.decode(record);
            }

            @Override
            public AuditTrail decode(byte[] record, AuditTrail earlier) {
                Map<String, AuditRecord> verified = new HashMap<>();
                earlier.proofs.forEach(link -> verified.put(link.line(), link));
                earlier.chain.forEach(link -> verified.put(link.line(), link));
                return AuditTrail.decode(record, line -> verified.computeIfAbsent(line, AuditRecord::read));
            }

            @Override
            public byte[] encode(AuditTrail content) {
                return content.encode();
            }
        };
    }

    /** Returns a trail without records, which begins at the given time. */
    public static AuditTrail begin(long beginMillis) {
        return new AuditTrail(beginMillis - CLOCKS_MILLIS, Map.of(), List.of(), List.of());
    }

    /** Returns whether a change happened after recording began and is not recorded yet. */
    public boolean lacks(Identity change) {
        Identity last = gone.get(change.group());
        boolean wasRecorded = last != null && change.epoch() <= last.epoch() && change.atMillis() <= last.atMillis();
        return change.atMillis() >= sinceMillis && !wasRecorded && !known.contains(change);
    }

    /** Returns the trail with another record, without a signature. */
    public AuditTrail with(Failover failover) {
        return with(failover.fields(), null);
    }

    /**
     * Returns the trail with another record. The oldest records may be removed to make room.
     *
     * @param fields fields of the record. Releases that do not know its kind keep it as it is
     * @param key signs the record; null for no signature
     */
    public AuditTrail with(Map<String, @Nullable Object> fields, @Nullable EvidenceSigner key) {
        List<HashedRecord> next = records().with(fields, key, MAX_CHAIN).records();
        int left = chain.size() + 1 - next.size();
        List<AuditRecord> dropped = chain.subList(0, left);
        List<AuditRecord> kept = new ArrayList<>(chain.subList(left, chain.size()));
        kept.add(AuditRecord.of(next.get(next.size() - 1)));
        return dropped.isEmpty() ? new AuditTrail(sinceMillis, gone, proofs, kept) : without(dropped, kept);
    }

    private AuditTrail without(List<AuditRecord> dropped, List<AuditRecord> kept) {
        Map<GroupId, Identity> ended = new LinkedHashMap<>(gone);
        for (AuditRecord link : dropped) {
            Failover failover = link.failover();
            if (failover != null && FailureKinds.changesLeader(failover.failure())) {
                ended.remove(failover.group());
                ended.put(failover.group(), failover.identity()); // the newest is last
            }
        }
        long since = sinceMillis;
        int bytes =
                ended.values().stream().mapToInt(last -> gone(last).length()).sum();
        while (bytes > MAX_GONE) {
            Identity first = ended.remove(ended.keySet().iterator().next());
            bytes -= first == null ? 0 : gone(first).length();
            since = first == null ? since : Math.max(since, first.atMillis() + 1);
        }
        Map<Failure, AuditRecord> last = new EnumMap<>(Failure.class);
        Map<Failure, AuditRecord> lastDrill = new EnumMap<>(Failure.class);
        List<AuditRecord> all = Stream.of(dropped, kept).flatMap(List::stream).toList();
        Stream.concat(proofs.stream(), all.stream().filter(link -> DrillRecords.counts(link, all)))
                .forEach(link -> {
                    Failover failover = link.failover();
                    if (failover != null) {
                        (failover.drill() ? lastDrill : last).merge(failover.failure(), link, ProofTable::last);
                    }
                });
        List<AuditRecord> outside = Stream.concat(last.values().stream(), lastDrill.values().stream())
                .filter(link -> link.number() < kept.get(0).number())
                .sorted(Comparator.comparing(AuditRecord::number))
                .toList();
        return new AuditTrail(since, ended, outside, kept);
    }

    /** Returns the failovers in the records, oldest first, as far as this release knows their kind. */
    public Stream<Failover> failovers() {
        return Stream.concat(proofs.stream(), chain.stream())
                .map(AuditRecord::failover)
                .flatMap(Stream::ofNullable);
    }

    /** Returns the records of the chain, oldest first. */
    public List<AuditRecord> chain() {
        return chain;
    }

    /** Returns the time since which the chain is complete. */
    public Instant since() {
        Instant begin = Instant.ofEpochMilli(sinceMillis + CLOCKS_MILLIS);
        if (chain.isEmpty()) {
            return begin;
        }
        Instant first = Instant.parse(FlatJson.required(chain.get(0).fields(), "at", String.class));
        return chain.get(0).number() == 1 && begin.isBefore(first) ? begin : first;
    }

    /** Returns the number and hash of the newest record. */
    public Checkpoint checkpoint() {
        return records().checkpoint();
    }

    private RecordChain records() {
        return new RecordChain(chain.stream().map(AuditRecord::record).toList());
    }

    /** Returns the failovers that prove something. Those of interrupted drills do not. */
    Stream<Failover> proven() {
        return Stream.concat(proofs.stream(), chain.stream().filter(link -> DrillRecords.counts(link, chain)))
                .map(AuditRecord::failover)
                .flatMap(Stream::ofNullable);
    }

    /** Returns the chain as lines of JSON. */
    public String export() {
        return records().text();
    }

    public byte[] encode() {
        StringBuilder text = new StringBuilder(FORMAT).append('\n');
        text.append(SINCE).append(sinceMillis).append('\n');
        gone.values().forEach(last -> text.append(gone(last)));
        proofs.forEach(link -> text.append(PROOF).append(link.line()).append('\n'));
        return text.append(export()).toString().getBytes(StandardCharsets.UTF_8);
    }

    private static String gone(Identity last) {
        return GONE + last.group() + " " + last.epoch() + " " + last.atMillis() + "\n";
    }

    /**
     * Decodes a trail that {@link #encode} has encoded.
     *
     * @throws IllegalArgumentException if it is damaged, or a later release wrote it in another format
     */
    public static AuditTrail decode(byte[] content) {
        return decode(content, AuditRecord::read);
    }

    private static AuditTrail decode(byte[] content, Function<String, AuditRecord> reader) {
        List<String> lines = new String(content, StandardCharsets.UTF_8).lines().toList();
        if (lines.isEmpty() || !lines.get(0).equals(FORMAT)) {
            throw new IllegalArgumentException("it begins with '" + (lines.isEmpty() ? "" : lines.get(0))
                    + "', expected '" + FORMAT + "': a later release wrote it");
        }
        long since = Long.MIN_VALUE;
        Map<GroupId, Identity> gone = new LinkedHashMap<>();
        List<AuditRecord> proofs = new ArrayList<>();
        List<AuditRecord> chain = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            if (line.startsWith(SINCE)) {
                since = Long.parseLong(line.substring(SINCE.length()));
            } else if (line.startsWith(GONE)) {
                String[] parts = line.substring(GONE.length()).split(" ", 3);
                GroupId group = GroupId.of(parts[0]);
                gone.put(group, new Identity(group, Long.parseLong(parts[1]), Long.parseLong(parts[2])));
            } else if (line.startsWith(PROOF)) {
                proofs.add(reader.apply(line.substring(PROOF.length())));
            } else {
                chain.add(reader.apply(line));
            }
        }
        return new AuditTrail(since, gone, proofs, chain);
    }
}
