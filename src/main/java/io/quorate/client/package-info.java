/**
 * The Java client library. It calls Quorate nodes over HTTP, finds the leader, retries requests that are safe to retry,
 * and returns records or exceptions that tell the caller what to do next.
 *
 * <p>It depends only on Jackson and the JDK, not on the server or Akka. It caches no topology state, and leaves all
 * decisions to the node that receives a request. The API's legacy field names ({@code master}, {@code slave}) are
 * mapped to primary, source and replica.
 *
 * <p>Read {@link io.quorate.client.QuorateClient} first, then {@link io.quorate.client.QuorateException}.
 */
@NullMarked
package io.quorate.client;

import org.jspecify.annotations.NullMarked;
