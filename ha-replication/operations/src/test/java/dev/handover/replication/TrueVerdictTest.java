package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.SeedRange;
import dev.handover.ops.OpsVerdict;
import dev.handover.ops.OpsVerdict.State;
import dev.handover.takeover.bluegreen.BlueGreen;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Generates lives with kills, outages, partitions and switches. At random moments, it reads the verdict of each
 * instance as an operator would, and compares it with what callers then achieve.
 */
@Tag(Repetitions.SAMPLED)
class TrueVerdictTest {
    /** A node notices an outage of the store within 5 s, and the others ask it every 2 to 3 s. */
    private static final int NOTICE_SECONDS = 9;

    /** A call that the verdict has promised may take this long. */
    private static final int CALL_SECONDS = 3;

    private static final Pattern ALL_SERVE = Pattern.compile("(Both|All \\d+) groups serve\\.");
    private static final Pattern CLAIM = Pattern.compile("([\\w, ]+) (?:work|continues? for (\\d+) s more)\\.");

    @Test
    void shouldClaimOnlyWhatCallersAchieve() {
        SeedRange seeds = SeedRange.of("verdict.seeds", 3, 12, 300);
        Set<String> checked = new TreeSet<>();
        List<String> failures = new ArrayList<>();
        for (long seed = seeds.first(); seed < seeds.first() + seeds.count(); seed++) {
            try (Shop shop = new Shop(seed)) {
                new Life(shop, seed, checked).run();
            } catch (AssertionError e) {
                System.out.println(e.getMessage());
                failures.add(e.getMessage());
            }
        }
        assertThat(failures).isEmpty();
        assertThat(checked).as("the claims that the seeds have met").contains("writes", "reads", "jobs");
    }

    private enum Fault {
        KILL,
        KILL_ALL,
        ISOLATE,
        SWITCH,
        STOP_DATABASE,
        FREEZE_DATABASE,
        CUT_FROM_DATABASE
    }

    private static final class Life {
        private final Shop shop;
        private final WatchedCluster cluster;
        private final SplittableRandom random;
        private final Set<String> checked;
        private final boolean hasColours;
        private final boolean writesThrough;
        private final List<String> steps = new ArrayList<>();

        /** The colour of each instance that was killed and is not replaced. */
        private final Map<String, String> killed = new LinkedHashMap<>();

        private int started;
        private boolean hasSwitched;
        private boolean isDisturbed;
        private boolean mayHaveLostWrites;

        Life(Shop shop, long seed, Set<String> checked) {
            this.shop = shop;
            this.checked = checked;
            cluster = shop.cluster;
            random = new SplittableRandom(seed);
            cluster.disposable = seed % 4 != 0;
            cluster.voters = seed % 8 == 0 ? WatchedCluster.VOTERS : null;
            hasColours = random.nextBoolean();
            writesThrough = !cluster.disposable || seed % 3 != 0;
            boolean restartsQuickly = writesThrough && seed % 5 == 0;
            if (cluster.disposable) {
                cluster.settings = node -> node.writeThrough(writesThrough).quickRestart(restartsQuickly);
            }
            String kind = "disposable, write-through " + writesThrough + ", quick restart " + restartsQuickly;
            steps.add("seed " + seed + ", " + (cluster.disposable ? kind : "disks"));
        }

        void run() {
            int count = cluster.voters == null ? 2 + random.nextInt(2) : 3;
            for (int i = 0; i < count; i++) {
                start(nextName(), !hasColours ? null : i == count - 1 ? "green" : "blue");
            }
            awaitRecovery();
            for (int episode = 0; episode < 3; episode++) {
                shop.hasTraffic = random.nextBoolean();
                for (int faults = 1 + random.nextInt(2); faults > 0; faults--) {
                    cause(Fault.values()[random.nextInt(cluster.voters == null ? Fault.values().length : 4)]);
                    shop.watch(NOTICE_SECONDS);
                    for (int looks = 1 + random.nextInt(3); looks > 0; looks--) {
                        shop.watch(random.nextInt(9));
                        cluster.simulator.sleep(Duration.ofMillis(random.nextInt(1000)));
                        compare();
                    }
                }
                recover();
            }
        }

        private String nextName() {
            return started < 3 ? "abc".substring(started, ++started) : "n" + ++started;
        }

        private void start(String name, String colour) {
            steps.add("start " + name + (colour == null ? "" : " " + colour));
            shop.start(name, colour);
        }

        private void cause(Fault fault) {
            List<String> names = shop.names();
            if (names.isEmpty()) {
                return;
            }
            String name = names.get(random.nextInt(names.size()));
            steps.add(fault + " " + name + (shop.hasTraffic ? " with traffic" : ""));
            isDisturbed |= fault != Fault.KILL;
            switch (fault) {
                case KILL -> kill(name);
                case KILL_ALL -> names.forEach(this::kill);
                case ISOLATE ->
                    names.stream().filter(other -> !other.equals(name)).forEach(other -> {
                        cluster.network.cutOneWay(name, other);
                        cluster.network.cutOneWay(other, name);
                    });
                case SWITCH -> beginSwitch(shop.colours.get(name));
                case STOP_DATABASE -> cluster.database.stop();
                case FREEZE_DATABASE -> cluster.database.freeze();
                case CUT_FROM_DATABASE ->
                    cluster.database.cut(cluster.running.get(name).process());
            }
        }

        private void kill(String name) {
            killed.put(name, hasColours ? shop.colours.get(name).status().colour() : null);
            shop.kill(name);
            mayHaveLostWrites |= !writesThrough;
        }

        /** The switch may be refused, and may be aborted. */
        private void beginSwitch(BlueGreen service) {
            if (service != null) {
                hasSwitched = true;
                service.begin(service.plan("green".equals(service.status().live()) ? "blue" : "green")
                        .withBakeTime(Duration.ofSeconds(10)));
                shop.watch(random.nextInt(8));
                if (random.nextBoolean()) {
                    steps.add("abort");
                    service.abort("generated");
                }
            }
        }

        private void compare() {
            Map<String, BooleanSupplier> promised = new LinkedHashMap<>();
            for (String name : shop.names()) {
                OpsVerdict verdict = shop.verdict(name);
                String said = name + " says '" + verdict.headline() + "'";
                for (String work : claims(verdict.summary())) {
                    checked.add(work);
                    promised.put(said + ", but " + work + " fail", call(work, name));
                }
                check(
                        verdict.state() != State.HEALTHY
                                || ALL_SERVE.matcher(verdict.summary()).find(),
                        said);
                check(hasSwitched || !verdict.toString().contains("The switch"), said + " without a switch");
                if (cluster.disposable && !isDisturbed) {
                    killed.keySet()
                            .forEach(lost -> check(
                                    verdict.problems().toString().contains("vm-" + lost)
                                            && !verdict.summary()
                                                    .matches(".*(Both|All \\d+|\\. 1) nodes? (is|are) up."),
                                    said + " after the loss of " + lost));
                }
            }
            shop.watch(CALL_SECONDS);
            promised.forEach((claim, success) -> check(success.getAsBoolean(), claim));
        }

        /** Returns what the summary promises for the next seconds. */
        private static List<String> claims(String summary) {
            List<String> all = List.of("writes", "reads", "jobs", "traffic");
            if (ALL_SERVE.matcher(summary).find()) {
                return all;
            }
            List<String> claims = new ArrayList<>();
            for (Matcher claim = CLAIM.matcher(summary); claim.find(); ) {
                String subject = claim.group(1).toLowerCase(Locale.ROOT);
                if (claim.group(2) == null || Integer.parseInt(claim.group(2)) >= CALL_SECONDS) {
                    all.stream().filter(subject::contains).forEach(claims::add);
                }
            }
            return claims;
        }

        private BooleanSupplier call(String work, String name) {
            return switch (work) {
                case "writes" -> shop.write(name);
                case "reads" -> shop.read(name);
                case "jobs" -> shop.nextRun();
                default -> () -> !hasColours || shop.takesTraffic();
            };
        }

        private void recover() {
            steps.add("recover");
            cluster.network.heal();
            cluster.database.heal();
            killed.forEach((name, colour) -> start(cluster.disposable ? nextName() : name, colour));
            killed.clear();
            awaitRecovery();
            isDisturbed = false;
        }

        /** Failures may have left a rejected colour, or the record of lost writes. Nothing else may remain. */
        private void awaitRecovery() {
            shop.watch(NOTICE_SECONDS);
            shop.within(150, () -> remains().isEmpty());
            check(remains().isEmpty(), "after the recovery, " + remains());
            shop.watch(NOTICE_SECONDS);
        }

        private List<String> remains() {
            List<String> remains = new ArrayList<>();
            for (String name : shop.names()) {
                OpsVerdict verdict = shop.verdict(name);
                if (!verdict.summary().matches(ALL_SERVE + " (Both|All \\d+) nodes are up.")) {
                    remains.add(name + ": " + verdict.summary());
                }
                verdict.problems().stream()
                        .filter(problem -> problem.state() != State.NOTICE)
                        .filter(problem -> !problem.title().startsWith("One failure stops service shop"))
                        .filter(problem ->
                                !mayHaveLostWrites || !problem.title().startsWith("Recovery has missed"))
                        .forEach(problem -> remains.add(name + ": " + problem));
                shop.openIncidents(name).forEach(incident -> remains.add(name + ": " + incident.troubles()));
            }
            return remains;
        }

        private void check(boolean holds, String otherwise) {
            if (!holds) {
                throw new AssertionError(steps + ": " + otherwise);
            }
        }
    }
}
