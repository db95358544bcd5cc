/** Classes shared by the routes of API v1, the orchestrator-compatible API. */
@NullMarked
package io.quorate.http.v1;

import org.jspecify.annotations.NullMarked;
