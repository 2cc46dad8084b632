package dev.handover.guard;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test that ends the wait of an open breaker on simulated time. Resilience4j 2.2 accepts no clock, so the stage
 * with that version leaves such tests out, and {@code OldestLibrariesIT} waits for the wall clock instead.
 */
@Retention(RetentionPolicy.RUNTIME)
@Tag("breaker-clock")
@interface NeedsBreakerClock {}
