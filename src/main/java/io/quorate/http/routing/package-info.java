/** Dispatches a request to its endpoint or to the leader, and renders errors. */
@NullMarked
package io.quorate.http.routing;

import org.jspecify.annotations.NullMarked;
