package dev.handover.archive.s3;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** As much of S3 as an archive needs, on the loopback interface, with one bucket. */
final class S3Stub implements AutoCloseable {
    /** What it makes of {@code If-None-Match}. */
    enum Conditions {
        OBEYS,
        IGNORES,
        REFUSES
    }

    private static final int PAGE = 30;

    final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
    final Map<String, NavigableMap<Integer, byte[]>> uploads = new ConcurrentHashMap<>();
    /** Keys of uploads that processes have left there, with the time when they were begun. */
    final Map<String, Instant> abandoned = new ConcurrentHashMap<>();

    volatile boolean deniesAccess;
    /** Whether it lists all uploads from the beginning, whatever the request says, as some servers do. */
    volatile boolean listsAllUploads;

    /** As with object lock: whether what is stored must come with a checksum. */
    volatile boolean wantsChecksums;
    /** Whether all parts of an object but the last one must have the same length. */
    volatile boolean wantsEqualParts;
    /** How the next ends of uploads go, one after the other. */
    final Queue<Ending> endings = new ConcurrentLinkedQueue<>();
    /** Objects that are listed and cannot be read. */
    final Set<String> cold = ConcurrentHashMap.newKeySet();
    /** The code of the error that answers everything; empty for none. */
    volatile String refusal = "";

    volatile int refusalStatus = 400;
    final AtomicInteger begunUploads = new AtomicInteger();

    /** What may happen when the parts of an object are put together. */
    enum Ending {
        /** It takes two seconds, in which white space is sent. */
        SLOW,
        /** The same, and then an error follows the status 200. */
        SLOW_ERROR,
        /** The object is stored, and the answer is lost. */
        LOST_ANSWER
    }

    private final Conditions conditions;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newFixedThreadPool(4);

    S3Stub(Conditions conditions) throws IOException {
        this.conditions = conditions;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            try (exchange) {
                answer(exchange);
            }
        });
        server.start();
    }

    String location(String prefix) {
        return "s3://bucket/" + prefix + "?endpoint=http://127.0.0.1:"
                + server.getAddress().getPort();
    }

    int port() {
        return server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        Map<String, String> query = query(exchange.getRequestURI().getRawQuery());
        String host = String.valueOf(exchange.getRequestHeaders().getFirst("Host"));
        String path = (host.startsWith("bucket.") ? "/bucket" : "")
                + exchange.getRequestURI().getPath();
        String key = path.length() > "/bucket/".length() ? path.substring("/bucket/".length()) : "";
        String upload = query.getOrDefault("uploadId", "");
        if (deniesAccess) {
            error(exchange, 403, "AccessDenied");
            return;
        } else if (!refusal.isEmpty()) {
            error(exchange, refusalStatus, refusal);
            return;
        } else if (exchange.getRequestMethod().equals("PUT") && !isWhole(exchange, body)) {
            error(exchange, 400, "InvalidRequest");
            return;
        }
        switch (exchange.getRequestMethod()) {
            case "PUT" -> {
                if (!upload.isEmpty()) {
                    uploads.get(upload).put(Integer.parseInt(query.get("partNumber")), body);
                    respond(exchange, 200, "");
                } else {
                    store(exchange, key, body, "", () -> {});
                }
            }
            case "POST" -> {
                if (upload.isEmpty()) {
                    String id = "upload-" + begunUploads.incrementAndGet();
                    uploads.put(id, new TreeMap<>());
                    respond(
                            exchange,
                            200,
                            "<InitiateMultipartUploadResult><UploadId>" + id
                                    + "</UploadId></InitiateMultipartUploadResult>");
                } else if (uploads.containsKey(upload)) {
                    complete(exchange, key, upload);
                } else {
                    error(exchange, 404, "NoSuchUpload");
                }
            }
            case "DELETE" -> {
                if (upload.equals("left")) {
                    abandoned.remove(key);
                } else if (upload.isEmpty()) {
                    objects.remove(key);
                } else {
                    uploads.remove(upload);
                }
                respond(exchange, 204, "");
            }
            default -> {
                if (query.containsKey("uploads")) {
                    respond(exchange, 200, listAbandoned(query));
                } else if (key.isEmpty()) {
                    respond(exchange, 200, list(query));
                } else if (objects.containsKey(key)
                        && exchange.getRequestMethod().equals("HEAD")) {
                    exchange.getResponseHeaders().add("Content-Length", String.valueOf(objects.get(key).length));
                    exchange.sendResponseHeaders(200, -1);
                } else if (cold.contains(key)) {
                    error(exchange, 403, "InvalidObjectState");
                } else if (objects.containsKey(key)) {
                    respond(exchange, 200, objects.get(key));
                } else {
                    error(exchange, 404, "NoSuchKey");
                }
            }
        }
    }

    private boolean isWhole(HttpExchange exchange, byte[] body) {
        String checksum = exchange.getRequestHeaders().getFirst("Content-MD5");
        return checksum == null ? !wantsChecksums : checksum.equals(md5(body));
    }

    private static String md5(byte[] body) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("MD5").digest(body));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private void complete(HttpExchange exchange, String key, String upload) throws IOException {
        List<byte[]> parts = List.copyOf(uploads.get(upload).values());
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        parts.forEach(all::writeBytes);
        Ending ending = endings.poll();
        boolean equal =
                parts.subList(0, parts.size() - 1).stream().allMatch(part -> part.length == parts.get(0).length);
        if (wantsEqualParts && !equal) {
            error(exchange, 400, "InvalidPart");
        } else if (ending == null) {
            store(exchange, key, all.toByteArray(), "<CompleteMultipartUploadResult/>", () -> uploads.remove(upload));
        } else if (ending == Ending.LOST_ANSWER) {
            objects.put(key, all.toByteArray());
            uploads.remove(upload);
            exchange.close();
        } else {
            exchange.sendResponseHeaders(200, 0);
            OutputStream body = exchange.getResponseBody();
            body.write("<?xml version=\"1.0\" encoding=\"UTF-8\"?>".getBytes(StandardCharsets.UTF_8));
            for (int i = 0; i < 20; i++) {
                LockSupport.parkNanos(100_000_000);
                body.write('\n');
                body.flush();
            }
            if (ending == Ending.SLOW) {
                objects.put(key, all.toByteArray());
                uploads.remove(upload);
            }
            body.write((ending == Ending.SLOW
                            ? "<CompleteMultipartUploadResult/>"
                            : "<Error><Code>InternalError</Code><Message>try again</Message></Error>")
                    .getBytes(StandardCharsets.UTF_8));
        }
    }

    /** @param stored called before the answer */
    private void store(HttpExchange exchange, String key, byte[] content, String answer, Runnable stored)
            throws IOException {
        boolean conditional = exchange.getRequestHeaders().containsKey("If-None-Match");
        if (conditional && conditions == Conditions.REFUSES) {
            error(exchange, 501, "NotImplemented");
            return;
        }
        if (conditional && conditions == Conditions.OBEYS) {
            if (objects.putIfAbsent(key, content) != null) {
                error(exchange, 412, "PreconditionFailed");
                return;
            }
        } else {
            objects.put(key, content);
        }
        stored.run();
        respond(exchange, 200, answer);
    }

    private String list(Map<String, String> query) {
        String prefix = query.getOrDefault("prefix", "");
        String after = query.getOrDefault("start-after", "");
        StringBuilder found = new StringBuilder("<ListBucketResult>");
        int count = 0;
        boolean more = false;
        for (Map.Entry<String, byte[]> object : objects.tailMap(prefix, true).entrySet()) {
            if (!object.getKey().startsWith(prefix)) {
                break;
            }
            if (object.getKey().compareTo(after) > 0) {
                more = count == PAGE;
                if (more) {
                    break;
                }
                count++;
                found.append("<Contents><Key>").append(object.getKey()).append("</Key><Size>");
                found.append(object.getValue().length).append("</Size></Contents>");
            }
        }
        return found.append("<IsTruncated>")
                .append(more)
                .append("</IsTruncated></ListBucketResult>")
                .toString();
    }

    /** One on each page. */
    private String listAbandoned(Map<String, String> query) {
        String after = listsAllUploads ? "" : query.getOrDefault("key-marker", "");
        String prefix = listsAllUploads ? "" : query.getOrDefault("prefix", "");
        String next = abandoned.keySet().stream()
                .filter(key -> key.startsWith(prefix) && key.compareTo(after) > 0)
                .min(String::compareTo)
                .orElse("");
        return "<ListMultipartUploadsResult><IsTruncated>" + !next.isEmpty() + "</IsTruncated>"
                + (next.isEmpty()
                        ? ""
                        : "<NextKeyMarker>" + next + "</NextKeyMarker><Upload><Key>" + next
                                + "</Key><UploadId>left</UploadId><Initiated>" + abandoned.get(next)
                                + "</Initiated></Upload>")
                + "</ListMultipartUploadsResult>";
    }

    private static Map<String, String> query(String raw) {
        Map<String, String> query = new TreeMap<>();
        for (String one : raw == null ? new String[0] : raw.split("&", -1)) {
            int equals = one.indexOf('=');
            query.put(
                    equals < 0 ? one : one.substring(0, equals),
                    equals < 0 ? "" : URLDecoder.decode(one.substring(equals + 1), StandardCharsets.UTF_8));
        }
        return query;
    }

    private static void error(HttpExchange exchange, int status, String code) throws IOException {
        respond(exchange, status, "<Error><Code>" + code + "</Code><Message>" + code + "</Message></Error>");
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        respond(exchange, status, body.getBytes(StandardCharsets.UTF_8));
    }

    private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.getResponseHeaders().add("ETag", "\"tag\"");
        boolean hasBody = body.length > 0 && !exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(status, hasBody ? body.length : -1);
        if (hasBody) {
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
