/**
 * Internal: the registers of elections in stores whose groups have none, by the rule E4 of {@code
 * docs/internals/protocol.md}. No release promises this package.
 *
 * <p>{@code ElectionRecord} is the format of the one record that all elections share. {@code ElectionView} joins an
 * entry and a configuration to the register that the rules of disposable groups expect, and splits their changes again.
 * {@code ElectionRegisters} reads and writes for all elections of a node together.
 */
@NullMarked
package dev.handover.replication.internal.elections;

import org.jspecify.annotations.NullMarked;
