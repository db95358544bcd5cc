/** API v1 routes for the node itself. */
@NullMarked
package io.quorate.http.v1.admin;

import org.jspecify.annotations.NullMarked;
