/** Internal: reads the private fields of Spring that have no public getter. No release promises this package. */
@NullMarked
package dev.handover.spring.internal.fields;

import org.jspecify.annotations.NullMarked;
