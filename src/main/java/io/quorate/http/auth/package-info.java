/** Authenticates HTTP callers. */
@NullMarked
package io.quorate.http.auth;

import org.jspecify.annotations.NullMarked;
