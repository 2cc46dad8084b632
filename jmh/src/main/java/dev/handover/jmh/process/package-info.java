/** Starts, configures and observes the child processes of a benchmark, and removes their files. Needs Linux. */
@NullMarked
package dev.handover.jmh.process;

import org.jspecify.annotations.NullMarked;
