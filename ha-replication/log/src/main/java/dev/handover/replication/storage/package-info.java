/** Extension point: the sizes of the files of a log on disk. */
@NullMarked
package dev.handover.replication.storage;

import org.jspecify.annotations.NullMarked;
