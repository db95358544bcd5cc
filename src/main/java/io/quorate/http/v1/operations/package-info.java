/** API v1 routes that query or change replication on a server. */
@NullMarked
package io.quorate.http.v1.operations;

import org.jspecify.annotations.NullMarked;
