/** What a cluster should be, as its recoveries have recorded it in the replicated log. */
@NullMarked
package io.quorate.model.intent;

import org.jspecify.annotations.NullMarked;
