package dev.handover.netty;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Writes and reads the frames KNOCK, CHALLENGE and PROOF, as shown in {@link Wire}. */
final class SecretFrames {
    /** Size of an HMAC-SHA256. */
    static final int PROOF_BYTES = 32;
    /** Maximal number of secrets that one side proves or accepts. */
    static final int MAX_SECRETS = 4;

    /**
     * What one side contributes to the proofs.
     *
     * @param nonce random for each connection
     * @param process random for each process
     */
    record Side(UUID nonce, UUID process) {}

    /** The acceptor's answer, with one proof for each of its secrets. */
    record Challenge(Side acceptor, List<byte[]> proofs) {}

    private SecretFrames() {}

    static void writeKnock(Side dialer, ByteBuf out) {
        int start = begin(Wire.KNOCK, out);
        out.writeInt(Wire.MAGIC);
        writeSide(dialer, out);
        end(start, out);
    }

    static Side readKnock(WireReader in) throws WireFormatException {
        int magic = in.i32("knock.magic");
        if (magic != Wire.MAGIC) {
            throw in.error("knock.magic", String.format("is %08x, not %08x", magic, Wire.MAGIC));
        }
        Side dialer = new Side(in.uuid("knock.nonce"), in.uuid("knock.process"));
        in.end();
        return dialer;
    }

    static void writeChallenge(Challenge challenge, ByteBuf out) {
        int start = begin(Wire.CHALLENGE, out);
        writeSide(challenge.acceptor(), out);
        out.writeByte(challenge.proofs().size());
        for (byte[] proof : challenge.proofs()) {
            out.writeInt(proof.length).writeBytes(proof);
        }
        end(start, out);
    }

    static Challenge readChallenge(WireReader in) throws WireFormatException {
        Side acceptor = new Side(in.uuid("challenge.nonce"), in.uuid("challenge.process"));
        int count = in.u8("challenge.count");
        if (count > MAX_SECRETS) {
            throw in.error("challenge.count", count + " is above " + MAX_SECRETS);
        }
        List<byte[]> proofs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            proofs.add(proof("challenge.proof", in));
        }
        in.end();
        return new Challenge(acceptor, proofs);
    }

    static void writeProof(byte[] proof, ByteBuf out) {
        int start = begin(Wire.PROOF, out);
        out.writeInt(proof.length).writeBytes(proof);
        end(start, out);
    }

    static byte[] readProof(WireReader in) throws WireFormatException {
        byte[] proof = proof("proof", in);
        in.end();
        return proof;
    }

    private static byte[] proof(String field, WireReader in) throws WireFormatException {
        byte[] proof = in.bytes(field);
        if (proof.length != PROOF_BYTES) {
            throw in.error(field, "has " + proof.length + " bytes, not " + PROOF_BYTES);
        }
        return proof;
    }

    private static void writeSide(Side side, ByteBuf out) {
        Greeting.encodeUuid(side.nonce(), out);
        Greeting.encodeUuid(side.process(), out);
    }

    private static int begin(int type, ByteBuf out) {
        int start = out.writerIndex();
        out.writeInt(0).writeByte(type);
        return start;
    }

    private static void end(int start, ByteBuf out) {
        out.setInt(start, out.writerIndex() - start - Wire.LENGTH_BYTES);
    }
}
