/**
 * Publishes the primaries of clusters in external key-value stores. This package has the interface that each store
 * implements, the versioned publications, and the queues that write them in the background.
 *
 * <p>It does not depend on how a primary was found, on leadership or on the replicated log. Calls to stores block, and
 * run only on the threads of the {@link io.quorate.adapters.kv.Publisher}.
 *
 * <p>Read {@link io.quorate.adapters.kv.Publication} first, then {@code docs/recovery/service-discovery.md}.
 */
@NullMarked
package io.quorate.adapters.kv;

import org.jspecify.annotations.NullMarked;
