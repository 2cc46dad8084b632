package dev.handover.archive.s3.internal;

import dev.handover.archive.ArchiveStore;
import dev.handover.archive.ArchiveStoreProvider;
import dev.handover.archive.s3.S3ArchiveStore;
import java.io.IOException;

/** Opens {@code s3://bucket/prefix} for {@link dev.handover.archive.ArchiveStores}. */
public final class S3StoreProvider implements ArchiveStoreProvider {
    @Override
    public String scheme() {
        return "s3";
    }

    /** {@inheritDoc} {@link S3Location} describes the options. */
    @Override
    public ArchiveStore open(String location) throws IOException {
        S3Location parsed = S3Location.parse(location);
        try {
            return S3ArchiveStore.open(parsed);
        } catch (NoClassDefFoundError e) {
            throw new IOException(
                    "Handover needs the AWS SDK 2.30 or later for the archive's store '" + location + "': add"
                            + " software.amazon.awssdk:s3 and software.amazon.awssdk:url-connection-client, and for the"
                            + " role of a pod software.amazon.awssdk:sts. A program that"
                            + " is started with 'java -jar FILE' needs 'java -cp FILE:SDK/* MAINCLASS' for this (missing: "
                            + e.getMessage() + ")",
                    e);
        }
    }
}
