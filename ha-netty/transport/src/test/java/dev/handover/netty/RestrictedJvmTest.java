package dev.handover.netty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.harness.Program;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A JVM whose settings forbid the TLS of the nodes is refused at the start, and one that only narrows it is not. */
@Tag(Tier.SYSTEM)
class RestrictedJvmTest {
    @ParameterizedTest
    @CsvSource({
        "jdk.tls.client.cipherSuites=TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, false",
        "jdk.tls.server.cipherSuites=TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, false",
        "jdk.tls.client.SignatureSchemes=rsa_pss_rsae_sha256, false",
        "jdk.tls.client.cipherSuites=TLS_CHACHA20_POLY1305_SHA256, true",
        "jdk.tls.client.protocols=TLSv1.2, true"
    })
    void shouldStartOnlyIfItsNodesCanConnect(String property, boolean works) {
        String output = Program.java(Pair.class).with(property.split("=")).run().output();

        if (works) {
            assertThat(output).contains("the nodes have connected");
        } else {
            assertThat(output).contains("cannot speak the TLS 1.3", property).doesNotContain("listening");
        }
    }

    static final class Pair {
        /** Arguments: the name and the value of a system property. */
        public static void main(String[] arguments) throws Exception {
            System.setProperty(arguments[0], arguments[1]);
            try (Node a = start("a");
                    Node b = start("b")) {
                a.dial(b);
                a.await("connected", b.id);
                System.out.println("the nodes have connected");
            }
        }

        private static Node start(String id) throws Exception {
            return Trust.ofVoter()
                    .start(id, NettyTransport.builder("127.0.0.1", 0).secret(Trust.SECRET));
        }
    }
}
