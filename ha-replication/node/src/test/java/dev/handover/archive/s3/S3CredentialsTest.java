package dev.handover.archive.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.handover.ProjectFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;

/** These tests run without the SDK's module sts, so the SDK cannot send a request for credentials. */
class S3CredentialsTest {
    @Test
    void shouldNameTheModuleThatTheRoleOfAPodNeeds() throws IOException {
        assertThat(S3Failures.ignoredRole("/var/run/token"))
                .endsWith("add software.amazon.awssdk:sts to the class path");
        assertThat(S3Failures.ignoredRole(null)).isEmpty();
        try (AwsCredentialsProviderChain chain =
                AwsCredentialsProviderChain.of(WebIdentityTokenFileCredentialsProvider.builder()
                        .roleArn("arn:aws:iam::000000000000:role/archive")
                        .webIdentityTokenFile(Path.of("no-such-token"))
                        .build())) {
            SdkException failure = (SdkException) catchThrowable(chain::resolveCredentials);

            assertThat(S3Failures.reason(failure)).endsWith("Add software.amazon.awssdk:sts to the class path");
        }
        assertThat(ProjectFiles.page("operations/archive.md")).contains("<artifactId>sts</artifactId>");
    }
}
