/** The resources of API v2. */
@NullMarked
package io.quorate.http.v2.resources;

import org.jspecify.annotations.NullMarked;
