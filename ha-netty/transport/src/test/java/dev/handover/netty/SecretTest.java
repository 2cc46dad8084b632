package dev.handover.netty;

import static dev.handover.netty.SecretFramesTest.body;
import static dev.handover.netty.SecretFramesTest.reader;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.netty.SecretFrames.Challenge;
import dev.handover.netty.SecretFrames.Side;
import dev.handover.netty.Secrets.Prover;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The handshake of preview 12 with the stored secret, which a test speaks byte by byte. */
class SecretTest {
    private static final byte[] OURS = "o".repeat(32).getBytes(US_ASCII);

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final Trust trust = new Trust(new ConcurrentHashMap<>());
    private final Secrets proofs = new Secrets(List::of);

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void shouldAcceptAProofOnlyForItsConnectionSideAndNode() throws Exception {
        Node a = start();
        Side side = proofs.newSide();
        Stranger first = stranger(a);
        byte[] right =
                proofs.proof(OURS, Prover.DIALER, side, knock(first, side).acceptor(), a.id);
        first.frame(Wire.PROOF, body(out -> SecretFrames.writeProof(right, out)));
        first.hello("b", "a");
        assertThat(first.read().type()).isEqualTo(Wire.HELLO);

        Stranger repeating = stranger(a);
        knock(repeating, side);
        assertRefused(repeating, right);

        Stranger echoing = stranger(a);
        assertRefused(echoing, knock(echoing, side).proofs().get(0));

        Stranger misled = stranger(a);
        Side acceptor = knock(misled, side).acceptor();
        assertRefused(misled, proofs.proof(OURS, Prover.DIALER, side, acceptor, NodeId.of("c")));
    }

    @Test
    void shouldRefuseAGreetingWithoutTheProof() throws Exception {
        Stranger stranger = stranger(start());

        stranger.hello("b", "a");

        assertThat(stranger.read().text()).contains("admits only processes");
    }

    @Test
    void shouldAcceptNoProofAfterTheUpgrade() throws Exception {
        Node a = start();
        trust.storedSecrets = List.of();
        Stranger late = stranger(a);
        Side side = proofs.newSide();

        Challenge challenge = knock(late, side);

        assertThat(challenge.proofs()).isEmpty();
        assertRefused(late, proofs.proof(OURS, Prover.DIALER, side, challenge.acceptor(), a.id));
        assertThat(a.calls()).isEmpty();
    }

    private Node start() throws IOException {
        trust.acceptsOld = true;
        trust.storedSecrets = List.of(OURS);
        Node node = trust.start("a", NettyTransport.builder("127.0.0.1", 0));
        opened.add(node);
        return node;
    }

    private Stranger stranger(Node to) throws IOException {
        Stranger stranger = new Stranger(to.address());
        opened.add(0, stranger);
        return stranger;
    }

    private static Challenge knock(Stranger stranger, Side side) throws Exception {
        stranger.frame(Wire.KNOCK, body(out -> SecretFrames.writeKnock(side, out)));
        Stranger.Frame answer = stranger.read();
        assertThat(answer.type()).isEqualTo(Wire.CHALLENGE);
        return SecretFrames.readChallenge(reader(answer.body()));
    }

    private static void assertRefused(Stranger stranger, byte[] proof) throws Exception {
        stranger.frame(Wire.PROOF, body(out -> SecretFrames.writeProof(proof, out)));
        assertThat(stranger.read().text()).contains("admits only processes");
        assertThat(stranger.isClosed()).isTrue();
    }
}
