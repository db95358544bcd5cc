/**
 * API version 2: each endpoint is declared once, with its description, and the OpenAPI document is made from the
 * declarations. Nouns, methods that mean what they say, problem details.
 *
 * <p>Holds no rule of the domain and does not know how requests are found, authenticated or passed on to the leader:
 * {@code io.quorate.http} takes the declarations and does that for all paths alike.
 *
 * <p>Read {@link io.quorate.http.v2.Endpoint} first, then {@link io.quorate.http.v2.resources.Resources}.
 */
@NullMarked
package io.quorate.http.v2;

import org.jspecify.annotations.NullMarked;
