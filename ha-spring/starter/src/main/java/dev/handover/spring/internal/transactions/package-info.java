/** Internal: connects the shared state's locks and changes with Spring's transactions. */
@NullMarked
package dev.handover.spring.internal.transactions;

import org.jspecify.annotations.NullMarked;
