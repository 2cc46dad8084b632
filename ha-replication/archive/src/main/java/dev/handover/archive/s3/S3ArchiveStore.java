package dev.handover.archive.s3;

import dev.handover.archive.ArchiveStore;
import dev.handover.archive.s3.internal.S3Location;
import dev.handover.logging.internal.Libraries;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * An archive in a bucket. Objects above 8 MiB are uploaded in parts. A store that ignores conditional writes replaces
 * an object with an identical one, which is harmless. Uploads have a Content-MD5, so that buckets with object lock
 * accept them.
 *
 * <p>The client needs the permissions {@code s3:ListBucket}, {@code s3:GetObject}, {@code s3:PutObject},
 * {@code s3:DeleteObject}, {@code s3:AbortMultipartUpload} and {@code s3:ListBucketMultipartUploads}.
 *
 * <p>Buckets with versions, object lock or default encryption need no setting. Their deleted objects are kept, and paid
 * for, until a lifecycle rule removes noncurrent versions. Lifecycle rules have these effects:
 *
 * <ul>
 *   <li>Ending incomplete uploads and removing noncurrent versions is recommended.
 *   <li>Moving objects to a class that is read immediately is harmless: Standard-IA, One Zone-IA, Glacier Instant
 *       Retrieval, or Intelligent-Tiering without its archive tiers. Nodes read each object about once a week, which
 *       these classes charge for.
 *   <li>Moving objects to Glacier Flexible Retrieval, Glacier Deep Archive or an archive tier of Intelligent-Tiering
 *       delays a restore by hours. First restore all objects of the group from that class, with S3 Batch Operations or
 *       {@code aws s3api restore-object}. Nodes continue to archive, but neither check nor merge such objects. If
 *       objects are moved after less than two days, nodes also never delete old ones.
 *   <li>Deleting objects before the retention has passed destroys the archive.
 * </ul>
 *
 * <p>Other stores are selected with {@code ?endpoint=URL} in the location:
 *
 * <ul>
 *   <li>For MinIO, Ceph and S3Proxy, the bucket is named in the path of each request. For Amazon, Alibaba OSS, Huawei
 *       OBS and Tencent COS, it is named in the host. {@code path-style=true} or {@code false} overrides this.
 *   <li>SeaweedFS sorts names differently. A list of all groups may lack one whose name continues that of another, such
 *       as {@code orders-2} beside {@code orders}. Name it with {@code --group}.
 *   <li>Cloudflare R2 ({@code https://ACCOUNT.r2.cloudflarestorage.com}) requires parts of equal size, which limits a
 *       snapshot to 39 GiB.
 *   <li>If a store does not answer {@code Expect: 100-continue}, each object above 1 MB waits for five seconds. Use a
 *       client whose {@code S3Configuration} has {@code expectContinueEnabled(false)}.
 *   <li>If a store cannot list unfinished uploads, let a lifecycle rule end them after 7 days.
 * </ul>
 */
public final class S3ArchiveStore implements ArchiveStore {
    /** Time-out for a request without an answer. It must be shorter than that of the whole call. */
    private static final Duration SILENCE = Duration.ofSeconds(45);

    private static final Duration LONGEST_CALL = Duration.ofSeconds(50);

    private final S3Client client;
    private final S3Bucket bucket;
    private final String prefix;
    private final String location;
    private final S3Upload uploads;

    private S3ArchiveStore(S3Client client, String bucket, String prefix, String location) {
        Libraries.require("the AWS SDK 2.30", "software.amazon.awssdk", () -> PutObjectRequest.builder()
                .ifNoneMatch("*"));
        this.client = client;
        this.location = location;
        this.bucket = new S3Bucket(client, bucket);
        this.prefix = prefix;
        uploads = new S3Upload(this.bucket);
    }

    /**
     * Returns a store that uses this client, and closes it.
     *
     * @param prefix beginning of the names of all objects, such as {@code backup/}; may be empty
     */
    public static S3ArchiveStore of(S3Client client, String bucket, String prefix) {
        return new S3ArchiveStore(
                Objects.requireNonNull(client, "client"),
                Objects.requireNonNull(bucket, "bucket"),
                prefix,
                "s3://" + bucket + "/" + prefix);
    }

    /**
     * Opens a store with a client of its own. Not for applications.
     *
     * @throws IOException if the SDK does not find a setting that it needs
     * @hidden
     */
    public static S3ArchiveStore open(S3Location location) throws IOException {
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .connectionTimeout(Duration.ofSeconds(5))
                        .socketTimeout(SILENCE))
                .overrideConfiguration(settings -> settings.apiCallTimeout(LONGEST_CALL))
                // objects have their own checksums, and not every store supports those of the SDK
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(settings -> settings.chunkedEncodingEnabled(false));
        if (location.region() != null) {
            builder.region(Region.of(location.region()));
        }
        if (location.endpoint() == null) {
            builder.crossRegionAccessEnabled(true); // redirects to the region of the bucket
        } else {
            builder.endpointOverride(location.endpoint()).forcePathStyle(location.isPathStyle());
            if (location.region() == null) {
                builder.region(Region.US_EAST_1); // other stores usually have no region, but a signature needs one
            }
        }
        try {
            return new S3ArchiveStore(builder.build(), location.bucket(), location.prefix(), location.url());
        } catch (SdkException e) {
            throw new IOException(
                    "the archive's store " + location + " cannot be opened: " + e.getMessage()
                            + ". If the region is missing, write s3://bucket/prefix?region=eu-central-1",
                    e);
        }
    }

    @Override
    public boolean putIfAbsent(String name, InputStream content) throws IOException {
        return uploads.putIfAbsent(prefix + name, content);
    }

    @Override
    public InputStream get(String name) throws IOException {
        return bucket.send("reading " + name, () -> {
            try {
                return new Content(client.getObject(
                        request -> request.bucket(bucket.name()).key(prefix + name)));
            } catch (NoSuchKeyException e) {
                NoSuchFileException missing = new NoSuchFileException(name, null, "not in " + bucket);
                missing.initCause(e);
                throw missing;
            } catch (S3Exception e) {
                if (!S3Failures.isOfObject(e)) {
                    throw e;
                }
                AccessDeniedException unreadable = new AccessDeniedException(name, null, S3Failures.reason(e));
                unreadable.initCause(e);
                throw unreadable;
            }
        });
    }

    /** An object that is being read. Closing it early aborts the download. */
    private static final class Content extends InputStream {
        private final ResponseInputStream<GetObjectResponse> in;
        private boolean ended;

        Content(ResponseInputStream<GetObjectResponse> in) {
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            int read = in.read();
            ended |= read < 0;
            return read;
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            int count = in.read(bytes, from, length);
            ended |= count < 0;
            return count;
        }

        @Override
        public void close() throws IOException {
            if (ended) {
                in.close();
            } else {
                in.abort();
            }
        }
    }

    @Override
    public Page list(String start, String after) throws IOException {
        ListObjectsV2Request.Builder request =
                ListObjectsV2Request.builder().bucket(bucket.name()).prefix(prefix + start);
        if (!after.isEmpty()) {
            request.startAfter(prefix + after);
        }
        while (true) {
            ListObjectsV2Response response =
                    bucket.send("listing " + prefix + start, () -> client.listObjectsV2(request.build()));
            List<Item> items = new ArrayList<>();
            for (S3Object object : response.contents()) {
                items.add(new Item(object.key().substring(prefix.length()), object.size()));
            }
            boolean more = Boolean.TRUE.equals(response.isTruncated());
            if (!items.isEmpty() || !more) {
                return new Page(items, more);
            }
            request.continuationToken(response.nextContinuationToken());
        }
    }

    @Override
    public void delete(String name) throws IOException {
        bucket.send(
                "deleting " + name,
                () -> client.deleteObject(
                        request -> request.bucket(bucket.name()).key(prefix + name)));
    }

    /**
     * Aborts uploads of large objects that were begun more than a week ago, by the server's clock. Until then, their
     * parts are stored and paid for. Needs the permission {@code s3:ListBucketMultipartUploads}. If a store cannot list
     * these uploads, use a lifecycle rule of the bucket instead.
     */
    @Override
    public void removeAbandoned() throws IOException {
        new S3Leftovers(bucket, prefix).remove();
    }

    @Override
    public void close() {
        client.close();
    }

    @Override
    public String location() {
        return location;
    }

    @Override
    public String toString() {
        return "s3://" + bucket.name() + "/" + prefix;
    }
}
