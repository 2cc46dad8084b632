/**
 * Internal: pure rules that find risks. {@code RiskRules} applies those for a whole cluster to {@code ClusterFacts},
 * and the trends judge the samples of one node. No release promises this package.
 */
@NullMarked
package dev.handover.continuity.internal.risk;

import org.jspecify.annotations.NullMarked;
