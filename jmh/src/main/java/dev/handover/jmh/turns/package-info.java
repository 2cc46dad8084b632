/**
 * Compares systems that stay up and take turns in short slices. The speed of a shared machine changes within minutes,
 * so only slices of the same round are divided by each other.
 *
 * <p>{@code Turns} lets each {@code Entrant} run its {@code Slice}s. {@code Results} holds them and computes medians
 * and ratios, and {@code Report} writes those as Markdown.
 */
@NullMarked
package dev.handover.jmh.turns;

import org.jspecify.annotations.NullMarked;
