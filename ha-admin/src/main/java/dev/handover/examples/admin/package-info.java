/** The command-line tool for operators. */
@NullMarked
package dev.handover.examples.admin;

import org.jspecify.annotations.NullMarked;
