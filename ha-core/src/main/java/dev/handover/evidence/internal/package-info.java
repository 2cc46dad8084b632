/**
 * Internal, for records of failovers: lines of JSON that are chained with SHA-256 and may be signed, and the local file
 * that stores them where there is no group. Applications use {@code dev.handover.continuity}, and only
 * {@link dev.handover.evidence.EvidenceSigner} from this package.
 */
@NullMarked
package dev.handover.evidence.internal;

import org.jspecify.annotations.NullMarked;
