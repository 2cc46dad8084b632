package dev.handover.examples.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Tier;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.s3.S3ArchiveStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsRequest;
import software.amazon.awssdk.services.s3.model.MultipartUpload;

/** What killed processes leave in a real S3 server: multipart uploads that were begun and never finished. */
@Timeout(120)
@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
class S3UploadsTest {
    private static final String FOLDER = "backup/";
    private static final Duration WEEK = Duration.ofDays(7);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final int PAGE = 3;

    private S3Server server;
    private S3Client client;
    private ArchiveStore store;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        server = S3Server.start(directory);
        client = S3Client.builder()
                .httpClient(UrlConnectionHttpClient.create())
                .endpointOverride(URI.create(server.endpoint()))
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .overrideConfiguration(settings -> settings.addExecutionInterceptor(new SmallPages()))
                .build();
        store = S3ArchiveStore.of(client, S3Server.BUCKET, FOLDER);
    }

    @AfterEach
    void stop() {
        store.close(); // and the client
        server.close();
    }

    @Test
    void shouldEndThoseThatWereLeftLongAgo() throws IOException {
        String old = begin(FOLDER + snapshot(1), WEEK.plus(HOUR));
        String young = begin(FOLDER + snapshot(2), WEEK.minus(HOUR));
        String foreign = begin(FOLDER + "film.mp4", WEEK.multipliedBy(10));
        String elsewhere = begin(snapshot(3), WEEK.multipliedBy(10));
        assertThat(unfinished()).containsExactlyInAnyOrder(old, young, foreign, elsewhere);

        store.removeAbandoned();

        assertThat(unfinished()).containsExactlyInAnyOrder(young, foreign, elsewhere);
    }

    @Test
    void shouldLeaveAnUploadThatIsUnderWay() throws IOException {
        String key = FOLDER + snapshot(1);
        String upload = client.createMultipartUpload(
                        request -> request.bucket(S3Server.BUCKET).key(key))
                .uploadId();
        String tag = client.uploadPart(
                        request -> request.bucket(S3Server.BUCKET)
                                .key(key)
                                .uploadId(upload)
                                .partNumber(1),
                        RequestBody.fromString("state"))
                .eTag();

        store.removeAbandoned();

        client.completeMultipartUpload(request -> request.bucket(S3Server.BUCKET)
                .key(key)
                .uploadId(upload)
                .multipartUpload(all -> all.parts(
                        CompletedPart.builder().partNumber(1).eTag(tag).build())));
        try (InputStream content = store.get(snapshot(1))) {
            assertThat(content).hasContent("state");
        }
    }

    @Test
    void shouldLookAtAllPages() throws IOException {
        List<String> young = new ArrayList<>();
        for (int i = 0; i < 3 * PAGE; i++) {
            young.add(begin(FOLDER + snapshot(i), HOUR));
            begin(FOLDER + snapshot(i), WEEK.plus(HOUR)); // of the same object
            begin(FOLDER + snapshot(100 + i), WEEK.plus(HOUR));
        }

        store.removeAbandoned();

        assertThat(unfinished()).containsExactlyInAnyOrderElementsOf(young);
    }

    @Test
    void shouldNameTheRemedyIfTheServerCannotListThem() throws IOException {
        server.refuseToListUploads();

        assertThatThrownBy(store::removeAbandoned)
                .isInstanceOf(IOException.class)
                .hasMessage("the store of bucket test cannot list unfinished uploads (501). Let a lifecycle rule of the"
                        + " bucket end incomplete multipart uploads after 7 days");
        assertThat(store.putIfAbsent(snapshot(1), new ByteArrayInputStream(new byte[9 << 20])))
                .as("large objects are stored nevertheless")
                .isTrue();
    }

    private static String snapshot(int index) {
        return String.format(
                Locale.ROOT,
                "orders/6f1c2f3e-0000-4000-8000-000000000001/snapshot/%019d.3.1700000000000.0123456789abcdef",
                index);
    }

    private String begin(String key, Duration age) throws IOException {
        String upload = client.createMultipartUpload(
                        request -> request.bucket(S3Server.BUCKET).key(key))
                .uploadId();
        server.age(key, upload, age);
        return upload;
    }

    private List<String> unfinished() {
        return client.listMultipartUploadsPaginator(request -> request.bucket(S3Server.BUCKET)).uploads().stream()
                .map(MultipartUpload::uploadId)
                .toList();
    }

    /** Otherwise a page has 1,000 uploads. */
    private static final class SmallPages implements ExecutionInterceptor {
        @Override
        public SdkRequest modifyRequest(Context.ModifyRequest context, ExecutionAttributes attributes) {
            return context.request() instanceof ListMultipartUploadsRequest list
                    ? list.toBuilder().maxUploads(PAGE).build()
                    : context.request();
        }
    }
}
