package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.netty.TlsOptions;
import dev.handover.shared.SharedState;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * The manual's settings and bean for TLS between disposable instances. Their certificate signs itself and names no IP
 * address. The test has no DNS for pods, so with the bean both announce {@code localhost}.
 */
@Tag(Tier.SLOW)
class DisposableTlsPageTest {
    private static final Path TLS = ProjectFiles.ROOT.resolve("ha-spring/src/test/resources/tls");
    private static final Path CERTIFICATE = TLS.resolve("pods.crt");
    private static final Path KEY = TLS.resolve("pods.key");
    private static final String SURROUNDINGS =
            """
            import dev.handover.netty.*;
            import dev.handover.replication.transport.Transport;
            import java.io.IOException;
            import java.nio.file.Path;
            import org.springframework.beans.factory.annotation.Value;
            import org.springframework.context.annotation.Bean;

            class Secured {
            %s
            }
            """;

    @TempDir
    Path directory;

    @Test
    @Timeout(120)
    void shouldShareAMapOverTheTransportOfTheFirstSnippet() throws Exception {
        String statements = PageSource.block("operations/security.md", "java", "import ")
                .replaceAll("import .*", "")
                .replace("builder().port(7101)", "builder(\"127.0.0.1\", port)");
        shareAMap("@Bean Transport transport(@Value(\"${handover.transport.port}\") int port) throws IOException {"
                + statements + "return transport; }");
    }

    @Test
    @Timeout(120)
    void shouldShareAMapOverTls() throws Exception {
        shareAMap(PageSource.block("operations/security.md", "java", "@Bean\nTransport"));
    }

    private void shareAMap(String beanOfPage) throws Exception {
        String bean = beanOfPage
                .replace("/etc/tls/tls.crt", literal(CERTIFICATE))
                .replace("/etc/tls/tls.key", literal(KEY))
                .replace("/etc/tls/ca.crt", literal(CERTIFICATE))
                .replace(".shop.pod.cluster.local", "");
        Path classes = PageSource.compile(directory, "Secured.java", SURROUNDINGS.formatted(bean));
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + directory.getFileName() + ";DB_CLOSE_DELAY=-1");
        int port = FreePort.next();

        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
            ApplicationContextRunner application = new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            HandoverAutoConfiguration.class, HandoverSharedStateAutoConfiguration.class))
                    .withUserConfiguration(loader.loadClass("Secured"))
                    .withBean(DataSource.class, () -> database)
                    .withPropertyValues(
                            "spring.application.name=orders",
                            "handover.store=database",
                            "handover.temporary-directory=" + directory,
                            "handover.storage.segment-size=1MB");
            pod(application, port).run(first -> {
                first.getBean(SharedState.class).map("prices").put("tea", "3.20");
                pod(application, FreePort.next()).run(second -> {
                    assertThat(second.getBean(SharedState.class).map("prices").get("tea"))
                            .isEqualTo("3.20");
                    assertThat(subjectAt("127.0.0.1", port)).isEqualTo("CN=pods");
                });
            });
        }
    }

    @Test
    @Timeout(120)
    @Tag(Tier.SYSTEM) // only Linux has these addresses
    void shouldShareOneBundleBetweenAddressesThatItDoesNotName() throws Exception {
        String[] bundle = PageSource.block("operations/security.md", "properties", "handover.ssl.bundle=pods")
                .replace("/etc/tls/tls.key", literal(KEY))
                .replaceAll("/etc/tls/(tls|ca).crt", literal(CERTIFICATE))
                .split("\n");
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:disposablebundle;DB_CLOSE_DELAY=-1");
        int port = FreePort.next();
        ApplicationContextRunner application = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        SslAutoConfiguration.class,
                        HandoverAutoConfiguration.class,
                        HandoverSharedStateAutoConfiguration.class))
                .withBean(DataSource.class, () -> database)
                .withPropertyValues(bundle)
                .withPropertyValues(
                        "spring.application.name=orders",
                        "handover.store=database",
                        "handover.temporary-directory=" + directory,
                        "handover.transport.port=" + port,
                        "handover.storage.segment-size=1MB");

        application.withPropertyValues("handover.transport.host=127.0.0.2").run(first -> {
            first.getBean(SharedState.class).map("prices").put("tea", "3.20");
            application.withPropertyValues("handover.transport.host=127.0.0.3").run(second -> {
                assertThat(second.getBean(SharedState.class).map("prices").get("tea"))
                        .isEqualTo("3.20");
                assertThat(subjectAt("127.0.0.3", port)).isEqualTo("CN=pods");
            });
        });
    }

    private static String literal(Path file) {
        return file.toAbsolutePath().toString().replace('\\', '/');
    }

    /** Sets the variables that the manual's Deployment sets. */
    private static ApplicationContextRunner pod(ApplicationContextRunner application, int port) {
        Map<String, Object> variables = Map.of(
                "HANDOVER_TRANSPORT_ADVERTISEDHOST", "localhost", "HANDOVER_TRANSPORT_PORT", String.valueOf(port));
        return application.withInitializer(context -> {
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new SystemEnvironmentPropertySource("pod-systemEnvironment", variables));
            ConfigurationPropertySources.attach(context.getEnvironment()); // as SpringApplication does
        });
    }

    private static String subjectAt(String host, int port) throws Exception {
        try (SSLSocket socket = (SSLSocket) TlsOptions.pem(CERTIFICATE, KEY, CERTIFICATE)
                .context()
                .getSocketFactory()
                .createSocket(host, port)) {
            socket.setSoTimeout(Math.toIntExact(Await.LIMIT.toMillis()));
            socket.startHandshake();
            return socket.getSession().getPeerPrincipal().getName();
        }
    }
}
