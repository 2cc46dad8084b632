package dev.handover.replication.internal.recover;

import dev.handover.replication.recovery.internal.Succession;
import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterChange;
import dev.handover.replication.register.internal.VoterList;
import dev.handover.replication.register.internal.VoterRecord;
import dev.handover.replication.register.internal.VoterState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the files of stopped voters say together. Of several stores that no other one replaces, the one with the highest
 * epoch counts, and of each register the value of the highest ballot (V1).
 */
final class VoterFiles {
    private final List<VoterState> present = new ArrayList<>();
    /** The files of the store that counts, also replaced ones: a file that votes no more still has its last votes. */
    private final List<VoterState> files;

    private final long generation;
    private final @Nullable VoterList list;

    VoterFiles(Collection<DirectoryInventory> surveys) {
        List<VoterState> all = new ArrayList<>();
        for (DirectoryInventory survey : surveys) {
            if (survey.voter() != null && survey.voter().newest() != null) {
                present.add(survey.voter());
                all.add(survey.voter());
            }
            if (survey.replacedVoter() != null) {
                all.add(survey.replacedVoter());
            }
        }
        generation = all.stream().mapToLong(VoterFiles::generation).max().orElse(0);
        UUID store = all.stream()
                .filter(file -> all.stream()
                        .noneMatch(other -> Succession.replaces(
                                list(other).store(), list(file).store())))
                .max(Comparator.comparingLong(VoterFiles::highestEpoch).thenComparingLong(VoterFiles::generation))
                .map(file -> list(file).store())
                .orElse(null);
        files = all.stream().filter(file -> list(file).store().equals(store)).toList();
        list = files.stream()
                .map(VoterFiles::list)
                .max(Comparator.comparingLong(VoterList::number))
                .orElse(null);
    }

    private static VoterList list(VoterState file) {
        return Objects.requireNonNull(file.newest(), "list");
    }

    private static long generation(VoterState file) {
        return Succession.generation(list(file).store());
    }

    private static <T extends VoterRecord> Stream<T> records(VoterState file, Class<T> type) {
        return file.records().stream().filter(type::isInstance).map(type::cast);
    }

    private static long highestEpoch(VoterState file) {
        return records(file, VoterRecord.Saved.class)
                .filter(saved -> saved.name().startsWith(GroupRecord.prefix()))
                .map(saved -> GroupRecord.configuration(saved.register()))
                .filter(Objects::nonNull)
                .mapToLong(stored -> stored.configuration().epoch())
                .max()
                .orElse(0);
    }

    private static long boot(VoterState file) {
        return records(file, VoterRecord.Started.class)
                .mapToLong(VoterRecord.Started::boot)
                .sum();
    }

    /** Returns the highest generation of all stores. */
    long generation() {
        return generation;
    }

    /** Returns the id of the store; null if no file belongs to one. */
    @Nullable
    UUID store() {
        return list == null ? null : list.store();
    }

    /** Copies the registers. The list of voters is left out, because a new store has its own. */
    void copyTo(MemoryStore store) {
        Map<String, Register> newest = new TreeMap<>();
        files.stream()
                .flatMap(file -> records(file, VoterRecord.Saved.class))
                .forEach(saved -> newest.merge(
                        saved.name(),
                        saved.register(),
                        (one, other) -> one.ballot().compareTo(other.ballot()) >= 0 ? one : other));
        newest.remove(RegisterChange.LIST);
        newest.forEach((name, register) -> store.put(name, register.version(), register.content()));
    }

    /** Returns whether the voters would decide if their nodes were started, with no sign of a rollback. */
    boolean canDecide() {
        return files.containsAll(present) && present.stream().noneMatch(this::isOldCopy) && isMajority(present);
    }

    /** Returns whether the registers have everything that the voters have decided. */
    boolean isComplete(boolean allVotersAreShown) {
        boolean hasNeverVoted = list != null && files.stream().allMatch(file -> boot(file) == 0);
        return isMajority(files) || allVotersAreShown && hasNeverVoted; // the latter after an interrupted founding
    }

    private boolean isMajority(List<VoterState> some) {
        VoterList newest = list;
        return newest != null
                && newest.seats().stream()
                                .filter(seat -> some.stream()
                                        .anyMatch(file -> file.voter().equals(seat.voter())
                                                && file.votes()
                                                && newest.equals(file.newest())
                                                && !isOldCopy(file)))
                                .count()
                        >= newest.majority();
    }

    /** V13: another voter knows of a later start. */
    private boolean isOldCopy(VoterState file) {
        return files.stream()
                .flatMap(other -> records(other, VoterRecord.Seen.class))
                .anyMatch(seen -> seen.voter().equals(file.voter()) && seen.boot() > boot(file));
    }
}
