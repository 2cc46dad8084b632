package dev.handover.simulation;

import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Chooses the procedure of a seed. {@code -Dnodes.procedure=NAME} chooses the same one for all seeds. */
final class Procedures {

    /** Leaves the random faults alone. */
    static final class NoProcedure implements Procedure {
        @Override
        public void run(World world) {
            world.note("no procedure");
        }
    }

    static final List<Supplier<Procedure>> ALL = List.of(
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

    static Procedure draw(RandomGenerator random) {
        boolean any = random.nextInt(3) > 0;
        Procedure drawn = Plan.pick(random, ALL).get();
        String wanted = System.getProperty("nodes.procedure");
        if (wanted == null) {
            return any ? drawn : new NoProcedure();
        }
        return ALL.stream()
                .map(Supplier::get)
                .filter(procedure -> procedure.getClass().getSimpleName().equals(wanted))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("there is no procedure " + wanted));
    }
}
