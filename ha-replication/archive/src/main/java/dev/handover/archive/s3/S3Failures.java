package dev.handover.archive.s3;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Explains to an operator why a store refused a request, and what to do. */
final class S3Failures {
    private static final String PERMISSIONS =
            "ListBucket, GetObject, PutObject, DeleteObject, AbortMultipartUpload," + " ListBucketMultipartUploads";

    private static final String WEB_IDENTITY = "AWS_WEB_IDENTITY_TOKEN_FILE";
    private static final Pattern MODULE = Pattern.compile("the '(\\w+)' service module must be on the class path");

    private S3Failures() {}

    static String reason(SdkException failure) {
        if (!(failure instanceof S3Exception s3)) {
            return failure.getMessage() + missingModule(String.valueOf(failure.getMessage()));
        }
        String code = code(s3);
        String answer = s3.statusCode() + (code.isEmpty() ? "" : " " + code);
        String said = said(s3);
        return switch (code) {
            case "InvalidObjectState" -> cold(s3);
            case "RequestTimeTooSkewed" ->
                "the clock of this computer differs too much from that of the store (" + answer
                        + "). Correct the clock";
            case "ExpiredToken", "TokenRefreshRequired" ->
                "the credentials have expired (" + answer
                        + "). Renew them, or let the SDK find some that it renews itself";
            case "SecondLevelDomainForbidden", "VirtualHostDomainRequired" ->
                "the store wants the name of the bucket in the name of the host (" + answer
                        + "). Add path-style=false to the archive's store, as in"
                        + " s3://bucket/prefix?endpoint=https://host&path-style=false";
            case "PermanentRedirect", "TemporaryRedirect", "AuthorizationHeaderMalformed" ->
                "the bucket is in another region, or has another endpoint (" + answer + "): " + said
                        + ". Name it in the archive's store, as in s3://bucket/prefix?region=eu-central-1";
            case "SlowDown", "ServiceUnavailable", "TooManyRequests" ->
                "the store is overloaded (" + answer + "): " + said + ". It is tried again";
            default ->
                switch (s3.statusCode()) {
                    case 403 ->
                        "access denied (" + answer + "): " + said + ". Check the credentials and their permissions: "
                                + PERMISSIONS + "; for a bucket that is encrypted with a key of KMS also"
                                + " kms:GenerateDataKey and kms:Decrypt" + ignoredRole(System.getenv(WEB_IDENTITY));
                    case 404 -> "not found (" + answer + "). Does the bucket exist in this region?";
                    default -> String.valueOf(s3.getMessage());
                };
        };
    }

    /** Returns the remedy if the SDK has found a source of credentials for which it lacks a module; else empty. */
    static String missingModule(String message) {
        Matcher module = MODULE.matcher(message);
        return module.find() ? ". Add software.amazon.awssdk:" + module.group(1) + " to the class path" : "";
    }

    /**
     * Returns the remedy if the SDK cannot use the role of the pod; else empty. It then continues with other
     * credentials, such as those of the host.
     */
    static String ignoredRole(@Nullable String tokenFile) {
        boolean hasSts = S3Exception.class.getResource("/software/amazon/awssdk/services/sts/StsClient.class") != null;
        return tokenFile == null || hasSts
                ? ""
                : ". The role of " + WEB_IDENTITY + " was not used: add software.amazon.awssdk:sts to the class path";
    }

    /** Returns whether only this object cannot be read, because it is in cold storage or its key is disabled. */
    static boolean isOfObject(S3Exception failure) {
        String code = code(failure);
        return code.equals("InvalidObjectState") || code.startsWith("KMS.");
    }

    private static String cold(S3Exception failure) {
        String where = failure instanceof InvalidObjectStateException state && state.storageClassAsString() != null
                ? "the storage class " + state.storageClassAsString()
                : "a cold storage class";
        return "it was moved to " + where + " and cannot be read until it is restored from there ("
                + failure.statusCode() + " " + code(failure) + "), with 'aws s3api restore-object' for instance";
    }

    /** Returns the store's error code; empty if there is none, as in answers to HEAD. */
    static String code(S3Exception failure) {
        AwsErrorDetails details = failure.awsErrorDetails();
        return details == null || details.errorCode() == null ? "" : details.errorCode();
    }

    private static String said(S3Exception failure) {
        AwsErrorDetails details = failure.awsErrorDetails();
        String message = details == null ? null : details.errorMessage();
        return message == null || message.isBlank()
                ? "no reason given"
                : message.strip().replaceAll("\\.$", "");
    }
}
