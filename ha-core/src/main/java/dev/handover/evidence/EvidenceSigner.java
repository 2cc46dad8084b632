package dev.handover.evidence;

import java.security.PublicKey;

/**
 * Signs records of failovers with Ed25519. {@code EvidenceKey.read(file)} of ha-replication returns one. Any thread may
 * use it.
 */
public interface EvidenceSigner {
    /** Returns the key with which others check the signatures. */
    PublicKey publicKey();

    /** Returns the signature of that content: 64 bytes. */
    byte[] sign(byte[] content);
}
