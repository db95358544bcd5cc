/** What the routes of orchestrator's API share. */
@NullMarked
package io.quorate.http.v1;

import org.jspecify.annotations.NullMarked;
