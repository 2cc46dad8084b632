/**
 * Runs the examples and the benchmarks on one machine. An application needs nothing from here.
 *
 * <p>{@code Jvm} describes a child process, and starts it as a {@code RunningJvm}. {@code Ports} chooses its ports.
 * {@code Clients} runs the threads of a load, and {@code LocalHttp} sends their requests. {@code FileTrees} cleans up.
 */
@NullMarked
package dev.handover.examples.harness;

import org.jspecify.annotations.NullMarked;
