package dev.handover.archive.internal.reader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Tier;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveManifest.Gap;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.ArchiveName.Kind;
import dev.handover.archive.internal.reader.ArchiveVerification.Finding;
import dev.handover.archive.internal.reader.ArchiveVerification.Problem;
import dev.handover.archive.internal.reader.ArchiveVerification.Report;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ArchiveVerificationTest {
    private static final ArchiveKeys KEYS =
            ArchiveKeys.of("k1:" + Base64.getEncoder().encodeToString(new byte[32]));

    /** What can happen to an object. */
    private enum Harm {
        CUT,
        FLIPPED,
        MISSING,
        SWAPPED,
        FOREIGN
    }

    private static RestoreTestArchive sound(ArchiveKeys keys) throws IOException {
        RestoreTestArchive archive = new RestoreTestArchive(keys);
        archive.log(1, 20);
        archive.log(21, 35);
        archive.manifest(4, 0);
        archive.snapshot(30);
        archive.log(36, 60);
        archive.manifest(5, 0);
        archive.snapshot(70);
        archive.log(71, 90);
        archive.manifest(6, 0, new Gap(61, 70, 0));
        archive.log(91, 95); // not in the inventory yet
        return archive;
    }

    private static Report verify(RestoreTestArchive archive, ArchiveKeys keys) throws IOException {
        return ArchiveVerification.verify(archive, keys, RestoreTestArchive.GROUP, progress -> {});
    }

    @Test
    void shouldFindNothingInASoundArchiveWithAGap() throws IOException {
        for (ArchiveKeys keys : List.of(ArchiveKeys.none(), KEYS)) {
            RestoreTestArchive archive = sound(keys);
            Report report = verify(archive, keys);
            assertThat(report.problems()).isEmpty();
            assertThat(report.objects()).isEqualTo(archive.objects.size());
            assertThat(report.undecrypted()).isZero();
        }
        Report withoutKey = verify(sound(KEYS), ArchiveKeys.none());
        assertThat(withoutKey.undecrypted()).isEqualTo(10);
        assertThat(withoutKey.problems()).isEmpty();
    }

    @Test
    void shouldNameAKeyThatIsMissingOrIsAnotherOne() throws IOException {
        ArchiveKeys another = ArchiveKeys.of("k2:" + Base64.getEncoder().encodeToString(new byte[32]));
        Report missing = verify(sound(KEYS), another);
        assertThat(missing.missingKeys()).containsExactly("k1");
        assertThat(missing.problems()).singleElement().satisfies(problem -> {
            assertThat(problem.finding()).isEqualTo(Finding.KEY);
            assertThat(problem.detail()).contains("the key 'k1' is missing", "10 objects are");
        });
        assertThat(verify(sound(KEYS), ArchiveKeys.none()).missingKeys()).containsExactly("k1");
        assertThat(RestoreHistory.list(sound(KEYS), RestoreTestArchive.GROUP)
                        .get(0)
                        .keys())
                .containsExactly("k1");

        byte[] other = new byte[32];
        other[5] = 1;
        ArchiveKeys wrong = ArchiveKeys.of("k1:" + Base64.getEncoder().encodeToString(other));
        RestoreTestArchive archive = sound(KEYS);
        Report report = verify(archive, wrong);
        assertThat(report.objects()).isEqualTo(10);
        assertThat(report.undecrypted()).isEqualTo(10);
        assertThat(report.problems()).singleElement().satisfies(problem -> {
            assertThat(problem.finding()).isEqualTo(Finding.KEY);
            assertThat(problem.detail()).contains("'k1' is another one than the archive was encrypted with");
        });
        Stored flipped = archive.stored.get(0);
        archive.change(flipped, bytes -> bytes[bytes.length - 5] ^= 1);
        assertThat(verify(archive, wrong).problems())
                .extracting(Problem::finding)
                .as("damage is found all the same")
                .containsExactly(Finding.DAMAGED, Finding.KEY);
    }

    @Test
    void shouldCallWhatTheRightKeyDoesNotDecryptDamaged() throws IOException {
        byte[] other = new byte[32];
        other[5] = 1;
        RestoreTestArchive archive = sound(KEYS);
        RestoreTestArchive impostor = new RestoreTestArchive(
                ArchiveKeys.of("k1:" + Base64.getEncoder().encodeToString(other)));
        Stored object = impostor.log(91, 99);
        archive.objects.putAll(impostor.objects);
        assertThat(verify(archive, KEYS).problems()).singleElement().satisfies(problem -> {
            assertThat(problem.finding()).isEqualTo(Finding.DAMAGED);
            assertThat(problem.name()).isEqualTo(object.name().toString());
        });
    }

    /** For each kind of object, with and without the key: what was done to it is found, and the object is named. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldNameEveryObjectThatWasChangedLostOrExchanged() throws IOException {
        for (int seed = 0; seed < 150; seed++) {
            Random random = new Random(seed);
            ArchiveKeys keys = random.nextBoolean() ? KEYS : ArchiveKeys.none();
            RestoreTestArchive archive = sound(keys);
            Kind kind = Kind.values()[seed % 3];
            Harm harm = Harm.values()[seed / 3 % 5];
            List<Stored> candidates = archive.stored.stream()
                    .filter(one -> one.name().kind() == kind)
                    .filter(one -> harm != Harm.MISSING || isListed(one.name()))
                    .toList();
            Stored object = candidates.get(random.nextInt(candidates.size()));
            String named = harm(archive, object, harm, random);
            List<Problem> problems = verify(archive, keys).problems();
            assertThat(problems).as("seed %s: %s %s", seed, harm, object.name()).anySatisfy(problem -> {
                assertThat(problem.name()).startsWith(named);
                assertThat(problem.finding())
                        .isEqualTo(
                                switch (harm) {
                                    case CUT, FLIPPED, SWAPPED -> Finding.DAMAGED;
                                    case MISSING -> Finding.MISSING;
                                    case FOREIGN -> Finding.FOREIGN;
                                });
            });
        }
    }

    /** Neither the last manifest nor what is younger. */
    private static boolean isListed(ArchiveName name) {
        return name.kind() == Kind.MANIFEST ? name.first() == 5 : name.last() != 95;
    }

    private static String harm(RestoreTestArchive archive, Stored object, Harm harm, Random random) {
        String name = object.name().toString();
        byte[] bytes = archive.objects.get(name);
        switch (harm) {
            case CUT -> archive.objects.put(name, Arrays.copyOf(bytes, random.nextInt(bytes.length)));
            case FLIPPED ->
                archive.change(
                        object, content -> content[random.nextInt(content.length)] ^= (byte) (1 << random.nextInt(8)));
            case MISSING -> archive.objects.remove(name);
            case SWAPPED -> {
                Stored other = object;
                while (other == object) {
                    other = archive.stored.get(random.nextInt(archive.stored.size()));
                }
                byte[] others = archive.objects.put(other.name().toString(), bytes);
                archive.objects.put(name, others);
            }
            case FOREIGN -> {
                String foreign = name.substring(0, name.lastIndexOf('/') + 1) + "copy-of-" + random.nextInt(100);
                archive.objects.put(foreign, bytes);
                return foreign;
            }
        }
        return harm == Harm.MISSING && object.name().kind() == Kind.MANIFEST
                ? name.substring(0, name.lastIndexOf('/'))
                : name;
    }

    @Test
    void shouldFindAHoleThatNoManifestKnows() throws IOException {
        RestoreTestArchive archive = new RestoreTestArchive(ArchiveKeys.none());
        archive.log(1, 20);
        archive.log(25, 40);
        assertThat(verify(archive, ArchiveKeys.none()).problems())
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.finding()).isEqualTo(Finding.MISSING);
                    assertThat(problem.detail()).isEqualTo("entries 21 to 24 are in no object");
                });
    }

    @Test
    void shouldNotMissWhatWasMergedOrIsTooOld() throws IOException {
        RestoreTestArchive archive = new RestoreTestArchive(ArchiveKeys.none());
        Stored old = archive.log(1, 10);
        Stored oldSnapshot = archive.snapshot(10);
        Stored small = archive.log(11, 20);
        archive.log(21, 40);
        archive.snapshot(15);
        archive.manifest(1, 12);
        archive.log(11, 30);
        for (Stored gone : List.of(old, oldSnapshot, small)) {
            archive.objects.remove(gone.name().toString());
        }
        assertThat(verify(archive, ArchiveKeys.none()).problems()).isEmpty();
    }

    @Test
    void shouldReportAStoreThatFailsAsUnreadAndNotAsDamaged() throws IOException {
        RestoreTestArchive archive = sound(ArchiveKeys.none());
        String name = archive.stored.get(0).name().toString();
        archive.beforeGet = asked -> {
            if (asked.equals(name)) {
                throw new IOException("503 slow down");
            }
        };
        assertThat(verify(archive, ArchiveKeys.none()).problems())
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.finding()).isEqualTo(Finding.UNREAD);
                    assertThat(problem.name()).isEqualTo(name);
                    assertThat(problem.detail()).contains("503");
                });
    }

    @Test
    void shouldCheckEachHistoryForItself() throws IOException {
        RestoreTestArchive archive = sound(ArchiveKeys.none());
        RestoreTestArchive later = new RestoreTestArchive(ArchiveKeys.none(), new UUID(2, 2));
        later.log(1, 50);
        archive.objects.putAll(later.objects);
        assertThat(verify(archive, ArchiveKeys.none()).problems()).isEmpty();
        assertThat(RestoreHistory.list(archive, RestoreTestArchive.GROUP)).hasSize(2);
        assertThat(RestoreHistory.groups(archive)).containsExactly(RestoreTestArchive.GROUP);
    }

    @Test
    void shouldReportAndNotRestoreALogThatContinuesWithAnotherOne() throws IOException {
        for (long epoch : new long[] {1, 60_000_000}) {
            RestoreTestArchive archive = new RestoreTestArchive(ArchiveKeys.none());
            archive.log(1, 15);
            archive.command(16, epoch);

            assertThat(verify(archive, ArchiveKeys.none()).problems())
                    .singleElement()
                    .asString()
                    .contains("mixed two histories", "--at 15");
            try (RestoreEntries entries = new RestoreEntries(
                    new RestoreObjects(archive, ArchiveKeys.none(), bytes -> {}),
                    ArchiveHistory.list(archive, RestoreTestArchive.GROUP, archive.lineage),
                    15,
                    16)) {
                assertThat(entries.next().index()).isEqualTo(15);
                assertThatThrownBy(entries::next).hasMessageContaining("mixed two histories");
            }
        }
    }

    @Test
    void shouldAcceptTheEpochsOfOneLeaderWithoutABarrier() throws IOException {
        RestoreTestArchive archive = new RestoreTestArchive(ArchiveKeys.none());
        archive.log(1, 15);
        archive.command(16, 40);

        assertThat(verify(archive, ArchiveKeys.none()).problems()).isEmpty();
    }
}
