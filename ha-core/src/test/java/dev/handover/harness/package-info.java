/**
 * The harness for tests that start processes. {@link dev.handover.harness.Program} describes a process, {@link
 * dev.handover.harness.Child} is a running one, and {@link dev.handover.harness.Network} puts processes on hosts whose
 * links can be cut. Every wait has a limit, and nothing outlives the JVM of the tests.
 */
package dev.handover.harness;
