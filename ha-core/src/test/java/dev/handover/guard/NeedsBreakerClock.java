package dev.handover.guard;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/** Marks a test that ends the wait of an open breaker on simulated time. */
@Retention(RetentionPolicy.RUNTIME)
@DisabledIfSystemProperty(
        named = "resilience4j.version",
        matches = "2\\.2\\..*",
        disabledReason = "a breaker of Resilience4j 2.2 has the wall clock; OldestLibrariesIT waits for it")
@interface NeedsBreakerClock {}
