/** Internal: prepares error texts for being stored and shown. No release promises this package. */
@NullMarked
package dev.handover.logging.internal;

import org.jspecify.annotations.NullMarked;
