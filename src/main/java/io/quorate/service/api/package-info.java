/**
 * JSON and text rendering that the API versions share, and the documents of the web UI and of hraftd's API. The
 * documents of each version are in {@code service.api.v1} and {@code service.api.v2}.
 *
 * <p>These classes only render values: they use no HTTP, actors or clock. Start with
 * {@link io.quorate.service.api.Json}.
 */
@NullMarked
package io.quorate.service.api;

import org.jspecify.annotations.NullMarked;
