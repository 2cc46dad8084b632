package dev.handover.archive.s3.internal;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The location of an archive: {@code s3://BUCKET/PREFIX?region=REGION&endpoint=URL&path-style=BOOLEAN}. The prefix and
 * the options are optional.
 *
 * @param prefix with a slash at its end, or empty
 * @param region default: the region that the AWS SDK finds, for example in {@code AWS_REGION}
 * @param endpoint endpoint of a store other than Amazon's, such as {@code http://127.0.0.1:9000}
 * @param isPathStyle whether the path contains the name of the bucket, as most self-hosted servers expect. Otherwise
 *     the host name contains it, as large providers expect. The default depends on the endpoint
 */
public record S3Location(
        String bucket, String prefix, @Nullable String region, @Nullable URI endpoint, boolean isPathStyle) {
    /** Providers whose documentation requires the bucket in the host name, at least for new buckets or regions. */
    private static final Pattern BUCKET_IN_HOST =
            Pattern.compile("(.*\\.)?(amazonaws\\.com(\\.cn)?|aliyuncs\\.com|myhuaweicloud\\.com|myqcloud\\.com)");

    public static S3Location parse(String location) {
        URI uri;
        try {
            uri = new URI(location);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(
                    "the archive's store '" + location + "' is no URL: " + e.getReason() + "; write s3://bucket/prefix",
                    e);
        }
        String bucket = uri.getRawAuthority();
        if (bucket == null || bucket.isEmpty()) {
            throw new IllegalArgumentException(
                    "the archive's store '" + location + "' names no bucket; write s3://bucket/prefix");
        }
        String region = null;
        URI endpoint = null;
        Boolean pathStyle = null;
        for (String option : options(uri)) {
            String value = option.substring(option.indexOf('=') + 1);
            if (option.startsWith("region=") && !value.isEmpty()) {
                region = value;
            } else if (option.startsWith("endpoint=http")) {
                endpoint = endpoint(location, value);
            } else if (option.equals("path-style=true") || option.equals("path-style=false")) {
                pathStyle = Boolean.valueOf(value);
            } else {
                throw new IllegalArgumentException("the archive's store '" + location + "' has the option '" + option
                        + "'; there are region=eu-central-1, endpoint=https://host:port, and path-style=true or false");
            }
        }
        boolean byPath = pathStyle == null ? endpoint != null && isPathStyle(endpoint.getHost()) : pathStyle;
        return new S3Location(bucket, prefix(uri.getPath()), region, endpoint, byPath);
    }

    private static URI endpoint(String location, String value) {
        try {
            URI endpoint = new URI(value);
            if (endpoint.getHost() != null) {
                return endpoint;
            }
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(
                    "the archive's store '" + location + "' has the endpoint '" + value + "', which is no URL: "
                            + e.getReason() + "; write endpoint=https://host:port",
                    e);
        }
        throw new IllegalArgumentException("the archive's store '" + location + "' has the endpoint '" + value
                + "', which names no host, or one with other characters than letters, digits, '-' and '.'; write"
                + " endpoint=https://host:port");
    }

    private static boolean isPathStyle(String host) {
        String name = host.toLowerCase(Locale.ROOT);
        return !BUCKET_IN_HOST.matcher(name).matches() || name.contains(".vpce.");
    }

    private static List<String> options(URI uri) {
        List<String> options = new ArrayList<>();
        if (uri.getQuery() != null) {
            for (String option : uri.getQuery().split("&", -1)) {
                options.add(option);
            }
        }
        return options;
    }

    private static String prefix(@Nullable String path) {
        String prefix = path == null ? "" : path.replaceAll("^/+|/+$", "");
        return prefix.isEmpty() ? "" : prefix + "/";
    }

    /** Returns the location as {@link #parse} reads it, without a user and a password that it may have had. */
    public String url() {
        List<String> options = new ArrayList<>();
        if (region != null) {
            options.add("region=" + region);
        }
        if (endpoint != null) {
            options.add("endpoint=" + endpoint.getScheme() + "://" + endpoint.getHost()
                    + (endpoint.getPort() < 0 ? "" : ":" + endpoint.getPort()) + endpoint.getRawPath());
        }
        if (isPathStyle != (endpoint != null && isPathStyle(endpoint.getHost()))) {
            options.add("path-style=" + isPathStyle);
        }
        String path = URLEncoder.encode(prefix, StandardCharsets.UTF_8)
                .replace("%2F", "/")
                .replace("+", "%20");
        return "s3://" + bucket.substring(bucket.lastIndexOf('@') + 1) + "/" + path
                + (options.isEmpty() ? "" : "?" + String.join("&", options));
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + prefix + (endpoint == null ? "" : " at " + endpoint);
    }
}
