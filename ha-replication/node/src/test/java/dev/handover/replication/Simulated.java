package dev.handover.replication;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs each test of a class on simulated time, in one simulated process. {@code TestEnvironment.current()} is that
 * process, {@code Await} waits in its time, and {@link SimulatedTests#directory} is on its disk. {@code -Dseed} chooses
 * other orders of the threads.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(SimulatedTests.class)
public @interface Simulated {}
