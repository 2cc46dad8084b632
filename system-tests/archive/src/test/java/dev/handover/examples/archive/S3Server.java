package dev.handover.examples.archive;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.blobstore.BlobStore;
import org.gaul.s3proxy.blobstore.ForwardingBlobStore;
import org.gaul.s3proxy.nio2blob.FilesystemNio2BlobStore;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;

/** A real S3 server on the loopback interface, which keeps one bucket in a directory. Sets credentials for clients. */
final class S3Server implements AutoCloseable {
    static final String BUCKET = "test";

    private final Path directory;
    private final Blobs blobs;
    private final S3Proxy proxy;

    private S3Server(Path directory, Blobs blobs, S3Proxy proxy) {
        this.directory = directory;
        this.blobs = blobs;
        this.proxy = proxy;
    }

    static S3Server start(Path directory) throws Exception {
        Blobs blobs = new Blobs(new FilesystemNio2BlobStore(directory.toString()));
        blobs.createContainer(BUCKET);
        S3Proxy proxy = S3Proxy.builder()
                .blobStore(blobs)
                .endpoint(URI.create("http://127.0.0.1:0"))
                .build();
        S3Server server = new S3Server(directory, blobs, proxy);
        try {
            proxy.start();
            System.setProperty("aws.accessKeyId", "anybody");
            System.setProperty("aws.secretAccessKey", "anything");
            return server;
        } catch (Exception e) {
            server.close();
            throw e;
        }
    }

    String endpoint() {
        return "http://127.0.0.1:" + proxy.getPort();
    }

    /** A folder of the bucket, as in the setting of an archive. */
    String location(String folder) {
        return "s3://" + BUCKET + "/" + folder + "?endpoint=" + endpoint();
    }

    /** Makes an unfinished upload older. The server knows its age from a file. */
    void age(String key, String upload, Duration age) throws IOException {
        Files.setLastModifiedTime(
                directory.resolve(BUCKET).resolve(".mpus-" + upload + "-" + key + "-stub"),
                FileTime.from(Instant.now().minus(age)));
    }

    /** From now on, as servers do that do not support it. */
    void refuseToListUploads() {
        blobs.refusesToListUploads = true;
    }

    /** Whether an object replaces one of the same name although the client has forbidden that, as on some servers. */
    void ignoreConditions(boolean ignores) {
        blobs.ignoresConditions = ignores;
    }

    /** How often that was refused. */
    int refusals() {
        return blobs.refusals.get();
    }

    @Override
    public void close() {
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
        try {
            proxy.stop();
        } catch (Exception e) {
            throw new IllegalStateException("the server does not stop", e);
        } finally {
            blobs.close();
        }
    }

    private static final class Blobs extends ForwardingBlobStore {
        final AtomicInteger refusals = new AtomicInteger();
        volatile boolean refusesToListUploads;
        volatile boolean ignoresConditions;

        Blobs(BlobStore files) {
            super(files);
        }

        @Override
        public PutObjectResponse putBlob(PutObjectRequest request, InputStream content) {
            return super.putBlob(
                    ignoresConditions ? request.toBuilder().ifNoneMatch(null).build() : request, content);
        }

        @Override
        public List<MultipartUpload> listMultipartUploads(String container) {
            if (refusesToListUploads) {
                refusals.incrementAndGet();
                throw new UnsupportedOperationException("uploads cannot be listed");
            }
            return super.listMultipartUploads(container);
        }
    }
}
