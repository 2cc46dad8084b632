package dev.handover.simulation;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Chooses the procedure of a seed. {@code -Dnodes.procedure=NAME} chooses the same one for all seeds whose store has
 * it.
 */
final class Procedures {

    /** Leaves the random faults alone. */
    static final class NoProcedure implements Procedure {
        @Override
        public void run(World world) {
            world.note("no procedure");
        }
    }

    private static final List<Supplier<Procedure>> WITH_DATABASE = List.of(
            NoProcedure::new,
            FullRestart::new,
            RollingRestart::new,
            RemovedMember::new,
            DatabaseOutage::new,
            LostDatabase::new,
            SplitNetwork::new);

    private static final List<Supplier<Procedure>> WITH_DISPOSABLE = List.of(
            NoProcedure::new,
            RollingReplacement::new,
            Scaling::new,
            KilledMembers::new,
            CrashLoop::new,
            CutOffInstances::new,
            StrandedInstances::new,
            DatabaseOutage::new,
            DatabaseRestore::new,
            UnseenRemoval::new,
            LostDatabase::new,
            StuckArchive::new,
            ImpatientCallers::new,
            LoneInstance::new,
            LoneInstance::new,
            WrittenThrough::new,
            WrittenThrough::new,
            SplitNetwork::new);

    private static final List<Supplier<Procedure>> WITH_VOTERS = List.of(
            NoProcedure::new,
            FullRestart::new,
            RollingRestart::new,
            BadDisk::new,
            LostVoters::new,
            LostCopies::new,
            ForgottenGroups::new,
            RefusedStarts::new,
            NewPlaces::new,
            Stranger::new,
            RemovedMember::new,
            SiteLinkCut::new,
            SiteSwitch::new,
            SiteTakeOver::new,
            ArchiveOutage::new,
            ArchiveRestore::new);

    private Procedures() {}

    /** Returns whether only worlds with a database have a procedure of this class. */
    static boolean needsDatabase(String className) {
        String name = className.substring(className.lastIndexOf('.') + 1);
        return find(WITH_DISPOSABLE, name).isPresent()
                && find(WITH_VOTERS, name).isEmpty();
    }

    static Procedure draw(RandomGenerator random, Store store) {
        List<Supplier<Procedure>> all =
                switch (store) {
                    case VOTERS -> WITH_VOTERS;
                    case DATABASE -> WITH_DATABASE;
                    case DISPOSABLE -> WITH_DISPOSABLE;
                };
        boolean any = random.nextInt(3) > 0 || store != Store.VOTERS;
        Procedure drawn = Plan.pick(random, all).get();
        String wanted = System.getProperty("nodes.procedure");
        if (wanted == null) {
            return any ? drawn : new NoProcedure();
        }
        if (find(WITH_VOTERS, wanted).or(() -> find(WITH_DISPOSABLE, wanted)).isEmpty()) {
            throw new IllegalArgumentException("there is no procedure " + wanted);
        }
        return find(all, wanted).orElse(drawn);
    }

    private static Optional<Procedure> find(List<Supplier<Procedure>> procedures, String name) {
        return procedures.stream()
                .map(Supplier::get)
                .filter(procedure -> procedure.getClass().getSimpleName().equals(name))
                .findAny();
    }
}
