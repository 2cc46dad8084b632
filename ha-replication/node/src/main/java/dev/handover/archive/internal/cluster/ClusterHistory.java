package dev.handover.archive.internal.cluster;

import dev.handover.GroupId;
import dev.handover.archive.internal.cluster.RestoreEntry.Change;
import dev.handover.archive.internal.cluster.RestoreEntry.State;
import dev.handover.coordination.RecordStore;
import dev.handover.replication.database.internal.DatabaseIdentity;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The identity of a cluster, and its restores. A cluster that continues in another database gets a new id, because its
 * original may still run.
 *
 * <pre>
 * format 1
 * cluster ID NAME FOUNDED DATABASE SERVER
 * former ID
 * restore ID AT USER WHAT KEPT_IN CONTINUES
 * group RESTORE GROUP EPOCH LINEAGE INDEX REPLACED_LINEAGE REPLACED_INDEX KEPT_AS SKIPPED,...
 * </pre>
 *
 * @param founded when it got this id, by the database's clock
 * @param former the ids that it had before, the oldest first
 * @param restores the oldest first
 */
public record ClusterHistory(
        UUID id,
        String name,
        Instant founded,
        DatabaseIdentity database,
        List<UUID> former,
        List<RestoreEntry> restores) {
    /** The name of the record. */
    public static final String RECORD = "handover:cluster";

    private static final int MAX_FORMER = 100;
    /** Leaves room for the former ids. */
    private static final int MAX_BYTES = RecordStore.MAX_BYTES - 8192;

    public static ClusterHistory first(UUID id, String name, Instant now, DatabaseIdentity database) {
        return new ClusterHistory(id, name, now, database, List.of(), List.of());
    }

    /** Returns this history as it continues in another database. */
    public ClusterHistory continuedAs(UUID newId, Instant now, DatabaseIdentity newDatabase) {
        List<UUID> ids = Stream.concat(former.stream(), Stream.of(id))
                .skip(Math.max(0, former.size() + 1 - MAX_FORMER))
                .toList();
        return new ClusterHistory(newId, name, now, newDatabase, ids, restores);
    }

    /** Returns whether this is, or was, the cluster's id. */
    public boolean includes(UUID other) {
        return id.equals(other) || former.contains(other);
    }

    /** Returns whether a history with these marks belongs to another cluster. Previews 2 to 7 set none. */
    public boolean disowns(Set<UUID> owners) {
        return !owners.isEmpty() && owners.stream().noneMatch(this::includes);
    }

    /** Adds a restore, and drops the oldest ones if the record becomes too large. */
    public ClusterHistory with(RestoreEntry restore) {
        List<RestoreEntry> all = new ArrayList<>(restores);
        all.add(restore);
        ClusterHistory next = withRestores(all);
        while (next.restores.size() > 1 && next.encode().length > MAX_BYTES) {
            next = withRestores(next.restores.subList(1, next.restores.size()));
        }
        return next;
    }

    public ClusterHistory withRestores(List<RestoreEntry> all) {
        return new ClusterHistory(id, name, founded, database, former, List.copyOf(all));
    }

    public byte[] encode() {
        Lines lines = new Lines().add("cluster", id, name, founded.toEpochMilli(), database.name(), database.server());
        former.forEach(one -> lines.add("former", one));
        for (int number = 0; number < restores.size(); number++) {
            RestoreEntry one = restores.get(number);
            lines.add(
                    "restore",
                    one.id(),
                    one.at().toEpochMilli(),
                    one.user(),
                    one.what(),
                    one.keptIn(),
                    one.continues());
            for (Change change : one.changes()) {
                State replaced = change.replaced();
                UUID keptAs = change.keptAs();
                lines.add(
                        "group",
                        number,
                        change.group(),
                        change.epoch(),
                        change.source().lineage(),
                        change.source().index(),
                        replaced == null ? "" : replaced.lineage(),
                        replaced == null ? 0 : replaced.index(),
                        keptAs == null ? "" : keptAs,
                        String.join(",", change.skipped()));
            }
        }
        return lines.toBytes();
    }

    /** @throws IOException if the content is damaged, or of a later format */
    public static ClusterHistory decode(byte[] content) throws IOException {
        return Lines.read(RECORD, content, lines -> {
            List<String> cluster = Lines.named(lines, "cluster").get(0);
            List<RestoreEntry> restores = new ArrayList<>();
            List<List<String>> groups = Lines.named(lines, "group");
            for (List<String> line : Lines.named(lines, "restore")) {
                String number = String.valueOf(restores.size());
                restores.add(new RestoreEntry(
                        UUID.fromString(line.get(1)),
                        Instant.ofEpochMilli(Long.parseLong(line.get(2))),
                        line.get(3),
                        line.get(4),
                        line.get(5),
                        Boolean.parseBoolean(line.get(6)),
                        groups.stream()
                                .filter(group -> group.get(1).equals(number))
                                .map(ClusterHistory::change)
                                .toList()));
            }
            return new ClusterHistory(
                    UUID.fromString(cluster.get(1)),
                    cluster.get(2),
                    Instant.ofEpochMilli(Long.parseLong(cluster.get(3))),
                    new DatabaseIdentity(cluster.get(4), cluster.get(5)),
                    Lines.named(lines, "former").stream()
                            .map(line -> UUID.fromString(line.get(1)))
                            .toList(),
                    List.copyOf(restores));
        });
    }

    private static Change change(List<String> line) {
        return new Change(
                GroupId.of(line.get(2)),
                Long.parseLong(line.get(3)),
                new State(UUID.fromString(line.get(4)), Long.parseLong(line.get(5))),
                line.get(6).isEmpty() ? null : new State(UUID.fromString(line.get(6)), Long.parseLong(line.get(7))),
                line.get(8).isEmpty() ? null : UUID.fromString(line.get(8)),
                line.get(9).isEmpty() ? List.of() : List.of(line.get(9).split(",", -1)));
    }
}
