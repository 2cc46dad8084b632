/**
 * Internal: loggers that write each message on one line, and error texts that can be stored and shown. No release
 * promises this package.
 */
@NullMarked
package dev.handover.logging.internal;

import org.jspecify.annotations.NullMarked;
