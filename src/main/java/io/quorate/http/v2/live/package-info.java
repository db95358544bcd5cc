/** API v2 routes for the fleet overview, the event stream, backups and Raft membership. */
@NullMarked
package io.quorate.http.v2.live;

import org.jspecify.annotations.NullMarked;
