package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the sources of the directory above with the dependencies of this one, and runs them against Redis. */
@Tag(Tier.LONG)
class RedisIT {
    /** Without the tests' own classes, which configure the logging. */
    private static final String CLASS_PATH = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> !entry.endsWith("test-classes") && !entry.endsWith("-tests.jar"))
            .collect(Collectors.joining(File.pathSeparator));

    @TempDir
    Path directory;

    private final String redis = String.valueOf(FreePort.next());
    private final int port = FreePort.next();

    @Test
    @Timeout(600)
    void shouldKeepSessionsCacheAndLockInRedis() throws IOException {
        assertThat(CLASS_PATH).doesNotContain("ha-spring", "ha-netty");
        Program application = Program.java("-Xmx128m", "-cp", compile() + File.pathSeparator + CLASS_PATH)
                .with("com.example.shop.ShopApplication", "--server.port=" + port, "--spring.data.redis.port=" + redis)
                .limit(Duration.ofMinutes(4));
        Program server = Program.of("redis-server", "--bind", "127.0.0.1", "--port", redis, "--save", "");
        try (Child store = server.in(directory).start()) {
            store.awaitLine("Ready to accept connections");
            try (Child shop = application.start()) {
                shop.awaitLine("Started ShopApplication");
                String csrf = curl("/login").replaceAll("(?s).*name=\"_csrf\"[^>]* value=\"([^\"]+)\".*", "$1");
                curl("/login", "-d", "username=alice&password=secret&_csrf=" + csrf);
                curl("/cart", "-d", "article=tea&_csrf=" + curl("/").replaceAll(".*\"csrf\":\"([^\"]+)\".*", "$1"));

                assertThat(curl("/")).contains("\"user\":\"alice\"", "\"cart\":[\"tea\"]");
                assertThat(curl("/articles/tea")).contains("A fine article");
                shop.awaitLine("The report ends");
                for (String key : List.of("spring:session:sessions:", "articles::tea", "job-lock:default:report")) {
                    Await.value("Redis has " + key, this::keys, keys -> keys.contains(key));
                }
            }
        }
    }

    private Path compile() throws IOException {
        Path classes = Files.createDirectory(directory.resolve("classes"));
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", CLASS_PATH, "-d", classes.toString()));
        try (Stream<Path> files = Files.walk(Path.of("../src/main/java"))) {
            files.filter(Files::isRegularFile).forEach(file -> arguments.add(file.toString()));
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        return classes;
    }

    private String curl(String path, String... options) {
        return Program.of("curl", "-fsS", "--noproxy", "*", "-b", "cookies", "-c", "cookies")
                .with(options)
                .with("http://127.0.0.1:" + port + path)
                .in(directory)
                .succeed();
    }

    private String keys() {
        return Program.of("redis-cli", "-h", "127.0.0.1", "-p", redis, "keys", "*")
                .succeed();
    }
}
