/**
 * The documents of API v2, as records whose components are the JSON fields. They use the terms primary, source and
 * replica. Unknown values are {@code null}, times are ISO 8601 in UTC, and servers are named {@code host:port}.
 *
 * <p>These classes use no HTTP, actors or clock. Start with {@link io.quorate.service.api.v2.DocumentCodec} and
 * {@link io.quorate.service.api.v2.InstanceDocument}. {@link io.quorate.service.api.v2.Schemas} generates the OpenAPI
 * schemas.
 */
@NullMarked
package io.quorate.service.api.v2;

import org.jspecify.annotations.NullMarked;
