package dev.handover.netty;

import dev.handover.NodeId;
import dev.handover.netty.SecretFrames.Challenge;
import dev.handover.netty.SecretFrames.Side;
import dev.handover.netty.Secrets.Prover;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One side of the frames with which both ends of a connection prove the stored secret, as shown in {@link Wire}. Only
 * connections with preview 12 have them.
 * Text from the other side is never used, because it may be a stranger's. Confined to the event loop.
 *
 * <ul>
 *   <li>A proof covers both nonces, the side that makes it, and the id of the accepting node. So it is useless on
 *       another connection, in the other direction, and for a stranger that passes the frames on.
 *   <li>The acceptor proves first, with each of its secrets. That reveals nothing about 256 random bits, and lets the
 *       dialer choose a common secret after the database was replaced.
 *   <li>A wrong secret is no evidence of a death, because a peer may not have read a new secret yet. Each process
 *       therefore sends a random number. Another number at the address of the last process counts as a refusal.
 * </ul>
 */
final class SecretHandshake {
    /** The state after a frame. */
    enum Result {
        /** Another frame must follow. */
        PENDING,
        /** The other side knows the secret. */
        PROVEN,
        /** One of the sides has not read the secret yet. */
        TOO_EARLY,
        /** The other side has not proved the secret, see {@link #reason}. */
        FAILED
    }

    private final Secrets secrets;
    private final NodeId accepting;
    private final boolean dials;
    private final Channel channel;
    private final Side own;
    private @Nullable Side other;
    private String reason = "";

    private SecretHandshake(Secrets secrets, NodeId accepting, boolean dials, Channel channel) {
        this.secrets = secrets;
        this.accepting = accepting;
        this.dials = dials;
        this.channel = channel;
        own = secrets.newSide();
    }

    /** Begins the handshake on a connection that was dialled to reach this node. */
    static SecretHandshake dial(Secrets secrets, NodeId addressee, Channel channel) {
        SecretHandshake handshake = new SecretHandshake(secrets, addressee, true, channel);
        ByteBuf frame = channel.alloc().buffer();
        SecretFrames.writeKnock(handshake.own, frame);
        channel.writeAndFlush(frame);
        return handshake;
    }

    /** Returns the handshake of an accepted connection, which waits for the other side. */
    static SecretHandshake accept(Secrets secrets, NodeId self, Channel channel) {
        return new SecretHandshake(secrets, self, false, channel);
    }

    /** Returns the random number of the other process; null if it has sent none. */
    @Nullable
    UUID otherProcess() {
        return other == null ? null : other.process();
    }

    /** Returns why the handshake has ended without a proof. */
    String reason() {
        return reason;
    }

    /** Takes a frame. Must not be called again unless the result is {@link Result#PENDING}. */
    Result frame(int type, WireReader in) throws WireFormatException {
        Side known = other;
        if (dials && type == Wire.CHALLENGE) {
            return challenged(SecretFrames.readChallenge(in));
        } else if (dials) {
            boolean tls = type == Wire.REFUSE
                    && in.text("refuse.reason", Wire.MAX_TEXT_BYTES).equals(Tls.SPOKEN_HERE);
            return failed(
                    tls
                            ? "refused by " + accepting + ": " + Tls.SPOKEN_HERE
                            : "the process there uses no secret, so it is not node " + accepting
                                    + " of this cluster. The address is an old or a wrong one. If that node has a"
                                    + " fixed id and this one is disposable, stop all nodes with fixed ids first");
        } else if (known == null && type == Wire.KNOCK) {
            return knocked(SecretFrames.readKnock(in));
        } else if (known != null && type == Wire.PROOF) {
            boolean proven = secretOf(List.of(SecretFrames.readProof(in)), Prover.DIALER, known, own) != null
                    && !known.process().equals(own.process());
            return proven ? Result.PROVEN : failed("its proof of the cluster's secret is wrong");
        }
        return failed("it has not proved the cluster's secret. It belongs to another cluster, or uses an old address");
    }

    private Result knocked(Side dialer) {
        other = dialer;
        List<byte[]> proofs = new ArrayList<>();
        for (byte[] secret : secrets.present()) {
            proofs.add(secrets.proof(secret, Prover.ACCEPTOR, dialer, own, accepting));
        }
        ByteBuf frame = channel.alloc().buffer();
        SecretFrames.writeChallenge(new Challenge(own, proofs), frame);
        channel.writeAndFlush(frame);
        return Result.PENDING;
    }

    private Result challenged(Challenge challenge) {
        Side acceptor = challenge.acceptor();
        other = acceptor;
        if (acceptor.process().equals(own.process())) {
            return failed("this node has dialled itself, because " + accepting + " announces an address that leads to"
                    + " this process. If that node still runs, have it advertise an address by which others reach it");
        }
        if (challenge.proofs().isEmpty() || secrets.present().isEmpty()) {
            reason = (challenge.proofs().isEmpty() ? "the process there" : "this node")
                    + " has not read the cluster's secret from the database yet";
            return Result.TOO_EARLY;
        }
        byte[] secret = secretOf(challenge.proofs(), Prover.ACCEPTOR, own, acceptor);
        if (secret == null) {
            return failed("the process there has not proved that it is node " + accepting + " and knows the cluster's"
                    + " secret. Another process has its address now, or the database was replaced and that node has"
                    + " not read it yet");
        }
        ByteBuf frame = channel.alloc().buffer();
        SecretFrames.writeProof(secrets.proof(secret, Prover.DIALER, own, acceptor, accepting), frame);
        channel.writeAndFlush(frame);
        return Result.PROVEN;
    }

    /** Returns a secret of this side with which one of the proofs was made; null if there is none. */
    private byte @Nullable [] secretOf(List<byte[]> proofs, Prover prover, Side dialer, Side acceptor) {
        for (byte[] secret : secrets.present()) {
            byte[] expected = secrets.proof(secret, prover, dialer, acceptor, accepting);
            for (byte[] proof : proofs) {
                if (MessageDigest.isEqual(expected, proof)) { // in constant time
                    return secret;
                }
            }
        }
        return null;
    }

    private Result failed(String why) {
        reason = why;
        return Result.FAILED;
    }
}
