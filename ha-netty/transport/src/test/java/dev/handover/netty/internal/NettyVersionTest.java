package dev.handover.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.netty.NettyTransport;
import io.netty.util.Version;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The system tests also run this class, and those of connections and TLS, with Netty 4.1: see the POM. */
class NettyVersionTest {
    @TempDir
    Path directory;

    @Test
    void shouldRunWithTheVersionThatTheBuildHasChosen() {
        NettyVersion.check();
        assertThat(Version.identify().values())
                .extracting(Version::artifactVersion)
                .containsOnly(System.getProperty("handover.test.netty", NettyVersion.NEEDED));
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.1.121.Final", "4.1.138.Final", "4.2.7.Final"})
    void shouldAcceptTheVersionsOfSpringBoot(String version) throws Exception {
        buildTransport("netty-transport.version=" + version, "netty-handler.version=" + version);
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.1.120.Final", "4.1.99.Final", "4.0.56.Final"})
    void shouldSayHowToGetTheRightVersion(String version) {
        assertThatThrownBy(() -> buildTransport("netty-transport.version=" + version))
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll(
                        "from 4.1.121 on",
                        "the class path has " + version,
                        "<netty.version>" + NettyVersion.NEEDED + "</netty.version>",
                        "ext['netty.version'] = '" + NettyVersion.NEEDED + "'");
    }

    @Test
    void shouldRefuseAMixture() {
        assertThatThrownBy(() ->
                        buildTransport("netty-transport.version=4.2.20.Final", "netty-handler.version=4.1.138.Final"))
                .cause()
                .hasMessageContaining("the class path has 4.1.138.Final and 4.2.20.Final");
    }

    /** As with the AWS SDK behind an executable jar. */
    @Test
    void shouldAcceptAnOlderOneBehindTheRightOne() throws Exception {
        buildTransport("netty-transport.version=4.2.20.Final", "netty-transport.version=4.1.119.Final");
    }

    /** Builds a transport on a class path whose jars of Netty report these versions, in this order. */
    private void buildTransport(String... versions) throws Exception {
        List<URL> reports = new ArrayList<>();
        for (String version : versions) {
            Path file = directory.resolve("versions-" + reports.size());
            reports.add(Files.writeString(file, version).toUri().toURL());
        }
        new WithVersions(reports)
                .loadClass(NettyTransport.class.getName())
                .getMethod("listen", String.class, int.class)
                .invoke(null, "127.0.0.1", 0);
    }

    /** Loads the classes of this module again, and shows them other versions. */
    private static final class WithVersions extends ClassLoader {
        private final List<URL> reports;

        WithVersions(List<URL> reports) {
            super(NettyVersionTest.class.getClassLoader());
            this.reports = reports;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("dev.handover.netty.")) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded != null ? loaded : define(name);
            }
        }

        private Class<?> define(String name) throws ClassNotFoundException {
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] bytes = Objects.requireNonNull(in).readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }

        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            return name.equals("META-INF/io.netty.versions.properties")
                    ? Collections.enumeration(reports)
                    : super.getResources(name);
        }
    }
}
