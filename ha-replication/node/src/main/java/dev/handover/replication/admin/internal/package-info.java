/** Internal: the client with which {@code ha-admin} asks nodes. No release promises this package. */
@NullMarked
package dev.handover.replication.admin.internal;

import org.jspecify.annotations.NullMarked;
