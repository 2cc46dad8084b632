package dev.handover.archive.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Tier;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.ArchiveStores;
import dev.handover.archive.s3.internal.S3Location;
import dev.handover.testkit.ArchiveStoreCheck;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.core.RequestOverrideConfiguration;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** The AWS SDK against what a store with the interface of S3 may answer; a real one is in system-tests/archive. */
@Timeout(120)
@Tag(Tier.SYSTEM)
class S3ArchiveStoreTest {
    @BeforeAll
    static void giveCredentials() {
        System.setProperty("aws.accessKeyId", "anybody");
        System.setProperty("aws.secretAccessKey", "anything");
    }

    @AfterAll
    static void removeCredentials() {
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
    }

    @ParameterizedTest
    @EnumSource
    void shouldDoWhatAnArchiveNeeds(S3Stub.Conditions conditions) throws IOException {
        try (S3Stub server = new S3Stub(conditions);
                ArchiveStore store = ArchiveStores.open(server.location("backup/orders/"))) {
            boolean all = conditions == S3Stub.Conditions.OBEYS; // lists do not depend on it
            ArchiveStoreCheck.of(store)
                    .objects(all ? 100 : 10)
                    .largestBytes(9 << 20)
                    .run();
            assertThat(server.objects).isEmpty();
            assertThat(server.uploads).as("uploads that nobody has ended").isEmpty();
            assertThat(store.putIfAbsent("a", new ByteArrayInputStream(new byte[1])))
                    .isTrue();
            assertThat(server.objects).containsOnlyKeys("backup/orders/a");
            assertThat(store.putIfAbsent("a", new ByteArrayInputStream(new byte[1])))
                    .isEqualTo(conditions != S3Stub.Conditions.OBEYS);
        }
    }

    @Test
    void shouldNameTheRemedyWhenAccessIsDenied() throws IOException {
        try (S3Stub server = new S3Stub(S3Stub.Conditions.OBEYS);
                ArchiveStore store = ArchiveStores.open(server.location(""))) {
            server.deniesAccess = true;
            assertThatThrownBy(() -> store.list("orders/", ""))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("access denied (403 AccessDenied)")
                    .hasMessageContaining("PutObject");
        }
    }

    /** With object lock, and where the parts of an object must have the same length. */
    @Test
    void shouldUploadAsStrictStoresWantIt() throws IOException {
        try (S3Stub server = new S3Stub(S3Stub.Conditions.OBEYS);
                ArchiveStore store = ArchiveStores.open(server.location(""))) {
            server.wantsChecksums = true;
            server.wantsEqualParts = true;
            for (int length : new int[] {0, 1, 8 << 20, 20 << 20}) {
                assertThat(store.putIfAbsent("object-" + length, new ByteArrayInputStream(new byte[length])))
                        .isTrue();
                assertThat(server.objects.get("object-" + length)).hasSize(length);
            }
            assertThat(server.uploads).isEmpty();
        }
    }

    /** Memory is needed for one part. */
    @Test
    void shouldHaveEqualPartsUpToFortyGigabytesAndRoomForMore() {
        long bytes = 0;
        for (int parts = 0; parts < 10_000; parts++) {
            assertThat(S3Upload.size(parts)).isEqualTo(bytes < 39L << 30 ? 8 << 20 : S3Upload.size(parts));
            bytes += S3Upload.size(parts);
        }
        assertThat(bytes).isGreaterThan(300L << 30);
    }

    /** The end of an upload may take minutes, fail after the status 200, or be done without an answer. */
    @ParameterizedTest
    @EnumSource
    void shouldSendALargeObjectOnce(S3Stub.Ending ending) throws IOException {
        try (S3Stub server = new S3Stub(S3Stub.Conditions.OBEYS);
                ArchiveStore store = ArchiveStores.open(server.location(""))) {
            server.endings.add(ending);
            assertThat(store.putIfAbsent("snapshot", new ByteArrayInputStream(new byte[9 << 20])))
                    .isTrue();
            assertThat(server.objects.get("snapshot")).hasSize(9 << 20);
            assertThat(server.begunUploads).hasValue(1);
            assertThat(server.endings).isEmpty();
            assertThat(server.uploads).isEmpty();
        }
    }

    /** Whatever time-out the application's client has for other requests. */
    @Test
    void shouldGiveTheEndOfAnUploadMinutes() throws IOException {
        Map<String, Duration> timeouts = new ConcurrentHashMap<>();
        ExecutionInterceptor noting = new ExecutionInterceptor() {
            @Override
            public void beforeExecution(Context.BeforeExecution context, ExecutionAttributes attributes) {
                context.request()
                        .overrideConfiguration()
                        .flatMap(RequestOverrideConfiguration::apiCallTimeout)
                        .ifPresent(timeout ->
                                timeouts.put(context.request().getClass().getSimpleName(), timeout));
            }
        };
        try (S3Stub server = new S3Stub(S3Stub.Conditions.OBEYS);
                ArchiveStore store = S3ArchiveStore.of(
                        S3Client.builder()
                                .httpClient(UrlConnectionHttpClient.create())
                                .endpointOverride(URI.create("http://127.0.0.1:" + server.port()))
                                .forcePathStyle(true)
                                .region(Region.US_EAST_1)
                                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                                .serviceConfiguration(settings -> settings.chunkedEncodingEnabled(false))
                                .overrideConfiguration(settings -> settings.addExecutionInterceptor(noting))
                                .build(),
                        "bucket",
                        "")) {
            store.putIfAbsent("snapshot", new ByteArrayInputStream(new byte[9 << 20]));
            assertThat(timeouts).containsOnlyKeys("CompleteMultipartUploadRequest");
            assertThat(timeouts.values()).allMatch(timeout -> timeout.toMinutes() >= 5);
        }
    }

    /** As large providers want it. The name of the host needs no DNS, because a proxy is asked for it. */
    @Test
    void shouldNameTheBucketInTheHostIfAsked() throws IOException {
        try (S3Stub server = new S3Stub(S3Stub.Conditions.OBEYS)) {
            System.setProperty("http.proxyHost", "127.0.0.1");
            System.setProperty("http.proxyPort", String.valueOf(server.port()));
            try (ArchiveStore store =
                    ArchiveStores.open("s3://bucket/a?endpoint=http://store.invalid&path-style=false")) {
                store.putIfAbsent("b", new ByteArrayInputStream(new byte[1]));
                assertThat(server.objects).containsOnlyKeys("a/b");
            } finally {
                System.clearProperty("http.proxyHost");
                System.clearProperty("http.proxyPort");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "https://minio:9000, true",
        "http://127.0.0.1:9000, true",
        "https://ACCOUNT.r2.cloudflarestorage.com, true",
        "https://bucket.vpce-1.s3.eu-central-1.vpce.amazonaws.com, true",
        "https://s3.eu-central-2.amazonaws.com, false",
        "https://s3.oss-cn-hangzhou.aliyuncs.com, false",
        "https://obs.eu-west-101.myhuaweicloud.com, false",
        "https://cos.eu-frankfurt.myqcloud.com, false"
    })
    void shouldKnowHowProvidersWantTheBucketToBeNamed(String endpoint, boolean inPath) {
        assertThat(S3Location.parse("s3://bucket?endpoint=" + endpoint).isPathStyle())
                .isEqualTo(inPath);
        assertThat(S3Location.parse("s3://bucket?endpoint=" + endpoint + "&path-style=" + !inPath)
                        .isPathStyle())
                .isEqualTo(!inPath);
    }

    @Test
    void shouldPublishItsLocationWithoutPasswords() {
        String whole = "s3://bucket/a%20b/?region=eu-west-1&endpoint=https://minio.test:9000&path-style=false";
        assertThat(S3Location.parse(whole).url()).isEqualTo(whole);
        assertThat(S3Location.parse("s3://user:secret@bucket/p?endpoint=http://user:secret@minio.test")
                        .url())
                .isEqualTo("s3://bucket/p/?endpoint=http://minio.test");
    }

    @ParameterizedTest
    @CsvSource({
        "endpoint=http://, is no URL",
        "endpoint=http://minio_1:9000, names no host",
        "path-style=yes, path-style=true or false"
    })
    void shouldRefuseOptionsThatMeanNothing(String option, String reason) {
        assertThatThrownBy(() -> ArchiveStores.open("s3://bucket?" + option))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(option.substring(option.indexOf('=') + 1))
                .hasMessageContaining(reason);
    }

    @Test
    void shouldTellAnObjectThatIsColdFromAStoreThatDeniesAccess() throws IOException {
        try (S3Stub server = new S3Stub(S3Stub.Conditions.OBEYS);
                ArchiveStore store = ArchiveStores.open(server.location(""))) {
            store.putIfAbsent("a", new ByteArrayInputStream(new byte[1]));
            server.cold.add("a");
            assertThatThrownBy(() -> store.get("a"))
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContaining("cold storage class")
                    .hasMessageContaining("restore-object")
                    .hasMessageNotContaining("credentials");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "403, RequestTimeTooSkewed, clock of this computer",
        "400, ExpiredToken, credentials have expired",
        "403, SecondLevelDomainForbidden, path-style=false",
        "301, PermanentRedirect, region=",
        "307, TemporaryRedirect, region=",
        "503, SlowDown, overloaded",
        "403, SignatureDoesNotMatch, Check the credentials"
    })
    void shouldNameWhatHelps(int status, String code, String remedy) throws IOException {
        try (S3Stub server = new S3Stub(S3Stub.Conditions.OBEYS);
                ArchiveStore store = ArchiveStores.open(server.location(""))) {
            server.refusalStatus = status;
            server.refusal = code;
            assertThatThrownBy(() -> store.putIfAbsent("a", new ByteArrayInputStream(new byte[1])))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(code)
                    .hasMessageContaining(remedy);
        }
    }

    @Test
    void shouldEndOwnUploadsThatWereLeftLongAgo() throws IOException {
        String name = "orders/6f1c2f3e-0000-4000-8000-000000000001/snapshot/000000000000000000%s.3.1700000000000."
                + "0123456789abcdef";
        try (S3Stub server = new S3Stub(S3Stub.Conditions.OBEYS);
                ArchiveStore store = ArchiveStores.open(server.location("backup/"))) {
            Instant now = Instant.now();
            server.abandoned.put("backup/" + name.formatted(1), now.minus(Duration.ofDays(8)));
            server.abandoned.put("backup/" + name.formatted(2), now.minus(Duration.ofDays(6)));
            server.abandoned.put("backup/" + name.formatted(3), now.minus(Duration.ofDays(100)));
            server.abandoned.put("backup/film.mp4", now.minus(Duration.ofDays(100)));
            server.abandoned.put(name.formatted(4), now.minus(Duration.ofDays(100)));
            store.removeAbandoned();
            assertThat(server.abandoned)
                    .containsOnlyKeys("backup/" + name.formatted(2), "backup/film.mp4", name.formatted(4));
        }
    }

    @Test
    void shouldNotListForEverOnAServerThatIgnoresWhereToContinue() throws IOException {
        try (S3Stub server = new S3Stub(S3Stub.Conditions.OBEYS);
                ArchiveStore store = ArchiveStores.open(server.location("backup/"))) {
            server.abandoned.put("film", Instant.now().minus(Duration.ofDays(100)));
            server.listsAllUploads = true;
            assertThatThrownBy(store::removeAbandoned)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("does not continue after 'film'")
                    .hasMessageContaining("lifecycle rule");
            assertThat(server.abandoned).containsOnlyKeys("film");
        }
    }
}
