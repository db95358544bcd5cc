/** API v1 routes for servers, clusters and their metadata. */
@NullMarked
package io.quorate.http.v1.topology;

import org.jspecify.annotations.NullMarked;
