package dev.handover.continuity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.continuity.internal.audit.AuditRecord;
import dev.handover.continuity.internal.audit.AuditTrail;
import dev.handover.continuity.internal.audit.EvidenceScope;
import dev.handover.continuity.internal.audit.Failover;
import dev.handover.continuity.internal.audit.Failover.Measured;
import dev.handover.continuity.internal.audit.FailoverFields;
import dev.handover.evidence.internal.Checkpoint;
import dev.handover.evidence.internal.HashedRecord;
import dev.handover.evidence.internal.RecordChain;
import dev.handover.evidence.internal.SignedCheckpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An auditor finds out, without the cluster, whether an export is what the nodes have written. */
class EvidenceCheckTest {
    private static final int RECORDS = 24;
    private static final long SEED = 7;

    private final EvidenceKey key = newKey();
    private final List<PublicKey> keys = List.of(key.publicKey());
    private final FailoverFields evidence = new FailoverFields(EvidenceScope.of("shop"));

    @Test
    void shouldTakeNoCheckpointForNoneAndNameWhatIsMissing() {
        String export = AuditTrail.begin(0).with(fields(failover(2, "")), key).export();

        assertThat(EvidenceCheck.of(export, (String) null, keys)).isEqualTo(EvidenceCheck.of(export, "", keys));
        assertThatThrownBy(() -> EvidenceCheck.of(null, "", keys)).hasMessageContaining("export is null");
        assertThatThrownBy(() -> EvidenceCheck.of(export, "", null)).hasMessageContaining("keys is null");
    }

    private static EvidenceKey newKey() {
        try {
            return EvidenceKey.of(
                    KeyPairGenerator.getInstance("Ed25519").generateKeyPair().getPrivate());
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static Failover failover(long epoch, String detail) {
        return new Failover(
                Failure.KILLED,
                false,
                GroupId.of("orders"),
                NodeId.of("a"),
                NodeId.of("b"),
                epoch,
                Instant.parse("2031-05-04T10:00:00.123Z").plusSeconds(epoch),
                new Measured(1L, 2L, 30_000, 17, 0),
                detail,
                NodeId.of("b"));
    }

    private Map<String, Object> fields(Failover failover) {
        return evidence.fields(failover, AuditTrail.begin(0));
    }

    private AuditTrail trail(int records, EvidenceKey signer) {
        AuditTrail trail = AuditTrail.begin(0);
        for (int epoch = 2; epoch < records + 2; epoch++) {
            trail = trail.with(fields(failover(epoch, "detail \"" + epoch + "\"")), signer);
        }
        return trail;
    }

    private static String joined(List<String> lines) {
        return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
    }

    /**
     * Each of them names the first record concerned: a changed character, a removed, moved or repeated record, a cut.
     */
    @Test
    @Tag(Tier.SLOW)
    void shouldNameTheFirstRecordOfEachEdit() {
        Random random = new Random(SEED);
        AuditTrail trail = trail(RECORDS, key);
        String checkpoint = trail.checkpoint().toString();
        List<String> whole = trail.export().lines().toList();
        assertThat(EvidenceCheck.of(trail.export(), checkpoint, keys).finding()).isEmpty();

        for (int edit = 0; edit < 1000; edit++) {
            List<String> lines = new ArrayList<>(whole);
            int at = random.nextInt(RECORDS);
            int kind = edit % 6;
            int first = at;
            String changed;
            if (kind == 0) {
                String line = lines.get(at);
                int character = random.nextInt(line.length());
                char other = (char) (line.charAt(character) ^ 1 + random.nextInt(15));
                lines.set(at, line.substring(0, character) + other + line.substring(character + 1));
                changed = joined(lines);
            } else if (kind == 1) {
                lines.remove(at);
                changed = joined(lines);
            } else if (kind == 2) {
                int to = (at + 1 + random.nextInt(RECORDS - 1)) % RECORDS;
                lines.add(to, lines.remove(at));
                first = Math.min(at, to);
                changed = joined(lines);
            } else if (kind == 3) {
                lines.add(at + 1, lines.get(at));
                changed = joined(lines);
            } else if (kind == 4) {
                changed = joined(lines.subList(0, at));
            } else {
                String text = trail.export();
                int end = joined(lines.subList(0, at)).length()
                        + random.nextInt(lines.get(at).length())
                        + 1;
                changed = text.substring(0, end);
            }

            EvidenceCheck check = EvidenceCheck.of(changed, checkpoint, List.of());

            assertThat(check.problem()).as("edit %d of kind %d", edit, kind).isNotNull();
            assertThat(check.record())
                    .as("edit %d of kind %d: %s", edit, kind, check.problem())
                    .isEqualTo(first + 1L);
        }
    }

    /** Whoever can write to the store, and has no key, can give good hashes to everything. */
    @Test
    void shouldNameTheRecordThatWasForgedWithGoodHashes() {
        StringBuilder forged = new StringBuilder();
        String previous = HashedRecord.NO_HASH;
        for (AuditRecord link : trail(RECORDS, key).chain()) {
            String content = link.line()
                    .substring(0, link.line().lastIndexOf(",\"hash\""))
                    .replace(link.record().previous(), previous)
                    .replace("30000", link.number() == 7 ? "10000" : "30000");
            previous = HexFormat.of().formatHex(HashedRecord.sha256(content.getBytes(StandardCharsets.UTF_8)));
            forged.append(content).append(",\"hash\":\"").append(previous).append("\"}\n");
        }
        assertThat(EvidenceCheck.of(forged.toString(), "", List.of()).finding()).isEmpty();
        EvidenceCheck check = EvidenceCheck.of(forged.toString(), "", keys);

        assertThat(check.record()).isEqualTo(7);
        assertThat(check.problem()).contains("signature");
        assertThat(EvidenceCheck.of(trail(RECORDS, null).export(), "", keys).problem())
                .contains("record 1 has no signature");
        assertThat(EvidenceCheck.of(trail(RECORDS, newKey()).export(), "", keys).record())
                .isEqualTo(1);
    }

    @Test
    void shouldAcceptRecordsOfTheTimeBeforeTheKeyAndNameThoseOfNodesWithoutIt() {
        AuditTrail late = trail(3, null).with(fields(failover(20, "")), key).with(fields(failover(21, "")), key);
        EvidenceCheck good = EvidenceCheck.of(late.export(), "", keys);
        assertThat(good.finding()).isEmpty();
        assertThat(good.signedFrom()).isEqualTo(4);

        EvidenceCheck mixed =
                EvidenceCheck.of(late.with(fields(failover(22, "")), null).export(), "", keys);
        assertThat(mixed.record()).isEqualTo(6);
        assertThat(mixed.problem()).contains("a node without the key wrote it");
    }

    @Test
    void shouldCompareEachCheckpointOfALog() {
        StringBuilder log = new StringBuilder("12:00 INFO started 7:abc\n");
        AuditTrail trail = AuditTrail.begin(0);
        for (int epoch = 2; epoch < 10; epoch++) {
            trail = trail.with(fields(failover(epoch, "")), key);
            log.append("12:00 INFO [orders b] recorded failover from a to b; checkpoint ")
                    .append(SignedCheckpoint.of("shop", trail.checkpoint(), key)
                            .toString()
                            .replace('—', epoch % 2 == 0 ? '?' : '—')) // as a log in ASCII has it
                    .append('\n');
        }
        log.append("checkpoint ")
                .append(SignedCheckpoint.of("other", new Checkpoint(3, "ab".repeat(32)), newKey()))
                .append('\n');
        assertThat(EvidenceCheck.of(trail.export(), log.toString(), keys).finding())
                .isEmpty();

        AuditTrail forged = trail(4, null);
        for (int epoch = 6; epoch < 10; epoch++) {
            forged = forged.with(fields(failover(epoch, "")), null);
        }
        assertThat(EvidenceCheck.of(forged.export(), log.toString(), List.of()).record())
                .isEqualTo(1);
        String cut = joined(trail.export().lines().limit(5).toList());
        EvidenceCheck missing = EvidenceCheck.of(cut, log.toString(), keys);
        assertThat(missing.record()).isEqualTo(6);
        assertThat(missing.problem()).contains("record 6 was cut off");
        assertThat(EvidenceCheck.of("", log.toString(), keys).problem()).contains("the export is empty");
        assertThatThrownBy(() -> EvidenceCheck.of(cut, "no such thing", keys))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no checkpoint in 'no such thing'");
    }

    private static void log(StringBuilder log, AuditTrail trail, EvidenceKey signer) {
        log.append("recorded …; checkpoint ")
                .append(SignedCheckpoint.of("shop", trail.checkpoint(), signer))
                .append('\n');
    }

    private static String withoutChains(String log) { // as older releases write it
        return log.replaceAll(" chain [0-9a-f]{16}", "");
    }

    /**
     * After the loss of ZooKeeper's data the records start empty. The collected logs have checkpoints of both chains.
     */
    @Test
    void shouldVerifyExportsFromBeforeAndAfterALossOfTheRecords() {
        StringBuilder log = new StringBuilder();
        AuditTrail before = AuditTrail.begin(0);
        for (int epoch = 2; epoch < 8; epoch++) {
            before = before.with(fields(failover(epoch, "before")), key);
            log(log, before, key);
        }
        AuditTrail after = AuditTrail.begin(0);
        StringBuilder newer = new StringBuilder();
        for (int epoch = 2; epoch < 12; epoch++) {
            after = after.with(fields(failover(epoch, "after")), key);
            log(newer, after, key);
        }
        String both = log + newer.toString();
        String upgraded = withoutChains(log.toString()) + newer;

        assertThat(EvidenceCheck.of(before.export(), both, keys).finding()).isEmpty();
        assertThat(EvidenceCheck.of(after.export(), both, keys).finding()).isEmpty();
        assertThat(EvidenceCheck.of(after.export(), upgraded, List.of()).finding())
                .isEmpty();
        assertThat(EvidenceCheck.of(before.export(), upgraded, List.of()).finding())
                .isEmpty();
        String cut = joined(before.export().lines().limit(4).toList());
        assertThat(EvidenceCheck.of(cut, both, keys).record()).isEqualTo(5);
        assertThat(EvidenceCheck.of(before.export() + after.export(), both, keys)
                        .problem())
                .contains("record 1 is of another chain");
        assertThat(EvidenceCheck.of(before.export(), newer.toString(), keys).problem())
                .contains("is of another chain: the records were forged, or the configuration store was lost");
    }

    /** Whoever forges a chain can also give it another id, and the nodes go on with it. */
    @Test
    void shouldFindAForgedChainThatPretendsToHaveBegunAnew() {
        StringBuilder log = new StringBuilder();
        AuditTrail honest = AuditTrail.begin(0);
        for (int epoch = 2; epoch < 8; epoch++) {
            honest = honest.with(fields(failover(epoch, "")), null);
            log(log, honest, null);
        }
        AuditTrail forged = AuditTrail.begin(0);
        for (int epoch = 2; epoch < 8; epoch++) {
            forged = forged.with(fields(failover(epoch, "forged")), null);
        }
        forged = forged.with(fields(failover(9, "")), null);
        log(log, forged, null);

        EvidenceCheck check = EvidenceCheck.of(forged.export(), log.toString(), List.of());

        assertThat(check.record()).isEqualTo(1);
        assertThat(check.problem()).contains("of another chain, and those of this one begin with record 7");
    }

    @Test
    void shouldKeepTheChainBesideNodesOfAnOlderRelease() {
        AuditTrail trail = trail(3, null);
        String chain = trail.checkpoint().chain();
        assertThat(chain).hasSize(16);
        List<HashedRecord> records = new ArrayList<>();
        trail.chain().forEach(link -> records.add(link.record()));
        HashedRecord last = records.get(2);
        String content = "{\"number\":4,\"oldest\":1,\"previous\":\"" + last.hash() + "\"";
        String hash = HexFormat.of().formatHex(HashedRecord.sha256(content.getBytes(StandardCharsets.UTF_8)));
        records.add(HashedRecord.read(content + ",\"hash\":\"" + hash + "\"}"));
        assertThat(records.get(3).chain()).isEmpty();

        RecordChain next = new RecordChain(records).with(Map.of(), null, 96 << 10);

        assertThat(next.checkpoint().chain()).isEqualTo(chain);
        String log = withoutChains(SignedCheckpoint.of("x", records.get(3).checkpoint(), null) + "\n")
                + SignedCheckpoint.of("x", next.checkpoint(), null);
        assertThat(EvidenceCheck.of(next.text(), log, List.of()).finding()).isEmpty();
    }

    /** Without ids of chains. */
    @Test
    void shouldVerifyRecordsOfEarlierReleases() {
        String export =
                """
                {"number":1,"failure":"killed","group":"orders","epoch":2,"detail":"\\u003cb\\u003e of \\u00fc","cluster":"shop","oldest":1,"previous":"0000000000000000000000000000000000000000000000000000000000000000","hash":"3ba88f21f0b74b160a072e1eb26f9e930c12cb8ca88aebdf7f1b968da9a9332f"}
                {"number":2,"failure":"killed","group":"orders","epoch":3,"detail":"\\u003cb\\u003e of \\u00fc","cluster":"shop","oldest":1,"previous":"3ba88f21f0b74b160a072e1eb26f9e930c12cb8ca88aebdf7f1b968da9a9332f","hash":"76329bf6787142a8a400a209ad6dc52e1461cc18d46388a8565d279cf6a9d54d"}
                {"number":3,"failure":"killed","group":"orders","epoch":4,"detail":"\\u003cb\\u003e of \\u00fc","cluster":"shop","oldest":1,"previous":"76329bf6787142a8a400a209ad6dc52e1461cc18d46388a8565d279cf6a9d54d","hash":"4a45399d87d2aad1bcca422b0f50818086d38de682447d1d568b099bd6221921"}
                """;
        String log =
                """
                recorded; checkpoint handover/shop 1 O6iPIfC3SxYKBy4esm+ekwwSy4yoiuvffxuWjampMy8=
                recorded; checkpoint handover/shop 2 djKb9nhxQqikAKIJrW3FLhRhzBjUY4ioVl0nnPap1U0=
                recorded; checkpoint handover/shop 3 SkU5nYfSqtG8ykIrD1CBgIbTjeaCRH0dVosJm9YiGSE=
                """;

        assertThat(EvidenceCheck.of(export, log, List.of()).finding()).isEmpty();
        assertThat(EvidenceCheck.of(export.replace("orders", "order5"), log, List.of())
                        .record())
                .isEqualTo(1);
        assertThat(EvidenceCheck.of(joined(export.lines().limit(2).toList()), log, List.of())
                        .record())
                .isEqualTo(3);
    }

    @Test
    void shouldNotVerifyNothing() {
        for (String empty : List.of("", "\n", "\ufeff\r\n")) {
            assertThat(EvidenceCheck.of(empty, "", keys).problem()).contains("there are no records");
            assertThat(EvidenceCheck.of(empty, "0:" + HashedRecord.NO_HASH, List.of())
                            .problem())
                    .contains("there are no records");
        }
    }

    @Test
    void shouldReadASignedNoteInItsOwnFormAndRefuseAChangedOne() {
        SignedCheckpoint checkpoint = SignedCheckpoint.of("my shop", new Checkpoint(18, "5f".repeat(32)), key);
        List<String> lines = checkpoint.note().lines().toList();
        assertThat(lines).hasSize(5);
        assertThat(lines.subList(0, 4))
                .containsExactly(
                        "handover/my%20shop",
                        "18", Base64.getEncoder().encodeToString(HexFormat.of().parseHex("5f".repeat(32))), "");
        assertThat(lines.get(4)).startsWith("— handover/my%20shop ");

        assertThat(SignedCheckpoint.find(checkpoint.note()))
                .singleElement()
                .satisfies(read -> assertThat(read.isSignedBy(key.publicKey())).isTrue());
        assertThat(SignedCheckpoint.find(checkpoint.note().replace("\n18\n", "\n19\n")))
                .singleElement()
                .satisfies(read -> assertThat(read.isSignedBy(key.publicKey())).isFalse());
        assertThat(Checkpoint.parse(checkpoint.note())).isEqualTo(checkpoint.checkpoint());
        assertThat(Checkpoint.parse(checkpoint.toString())).isEqualTo(checkpoint.checkpoint());
    }

    @Test
    void shouldReadKeysOfOpenSslAndSayWhatIsWrongWithOthers(@TempDir Path directory) throws IOException {
        // key pair of RFC 8032, 7.1, test 2
        Path secret = pem(
                directory,
                "PRIVATE KEY",
                "302e020100300506032b657004220420"
                        + "4ccd089b28ff96da9db6c346ec114e0f5b8a319f35aba624da8cf6ed4fb8a6fb");
        Path open = pem(
                directory,
                "PUBLIC KEY",
                "302a300506032b6570032100" + "3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c");
        EvidenceKey read = EvidenceKey.read(secret);

        assertThat(EvidenceKey.readPublic(open)).containsExactly(read.publicKey());
        assertThat(read.sign(new byte[] {0x72})).startsWith(0x92, 0xa0, 0x09, 0xa9, 0xf0, 0xd4, 0xca, 0xb8);
        Path redirected = Files.writeString(
                directory.resolve("by-powershell.pem"), Files.readString(open), StandardCharsets.UTF_16);
        assertThat(EvidenceKey.readPublic(redirected)).containsExactly(read.publicKey());
        assertThatThrownBy(() -> EvidenceKey.readPublic(secret)).hasMessageContaining("only a private key");
        assertThatThrownBy(() -> EvidenceKey.read(open)).hasMessageContaining("openssl genpkey -algorithm ed25519");
        assertThatThrownBy(() -> EvidenceKey.read(directory.resolve("none"))).hasMessageContaining("none");
        assertThatThrownBy(() -> EvidenceKey.read(pem(directory, "PRIVATE KEY", "3000")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("not Ed25519");
    }

    private static Path pem(Path directory, String type, String hex) throws IOException {
        String base64 = Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex));
        return Files.writeString(
                Files.createTempFile(directory, "key", ".pem"),
                "-----BEGIN " + type + "-----\n" + base64 + "\n-----END " + type + "-----\n");
    }

    @Test
    void shouldKeepHostileTextTextInATable() {
        String hostile = "=HYPERLINK(\"x\")\n;=1+1,\"\t@SUM(A1)";
        AuditTrail trail =
                AuditTrail.begin(0).with(fields(failover(2, hostile)), null).with(fields(failover(3, "+1")), key);

        List<String> rows = Continuity.csv(trail.export()).lines().toList();

        assertThat(rows).hasSize(3);
        assertThat(rows.get(0))
                .startsWith("\"number\",\"failure\",\"drill\",\"group\"")
                .endsWith(",\"signature\"");
        assertThat(rows.get(1))
                .startsWith("1,\"killed\",false,\"orders\"")
                .contains("\"'=HYPERLINK(\"\"x\"\")\\n;'=1+1,\"\"\\t@SUM(A1)\"")
                .endsWith(",");
        assertThat(rows.get(2)).contains(",\"'+1\",");
    }

    @Test
    void shouldSayWhatAnAuditorAsksFor() {
        FailoverFields known = new FailoverFields(new EvidenceScope(
                "shop", EvidenceScope.digest("timeout 5 s"), group -> group.value() + " 4.2", null, Targets.NONE));

        assertThat(known.fields(failover(2, "gone"), AuditTrail.begin(0)))
                .containsEntry("kind", "real")
                .containsEntry("result", "survived")
                .containsEntry("cluster", "shop")
                .containsEntry("application", "orders 4.2")
                .containsEntry("settings", EvidenceScope.digest("timeout 5 s"))
                .containsKeys("inSyncBefore", "inSyncAfter", "release")
                .hasEntrySatisfying("untested", untested -> assertThat(untested.toString())
                        .contains("hand-over", "silent")
                        .doesNotContain("killed"));
    }
}
