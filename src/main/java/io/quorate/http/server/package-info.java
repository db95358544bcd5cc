/** The HTTP listeners, and the assembly of all routes. */
@NullMarked
package io.quorate.http.server;

import org.jspecify.annotations.NullMarked;
