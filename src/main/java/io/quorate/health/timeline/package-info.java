/**
 * Merges the audit records, failure detections and recoveries of the replicated state into one {@link
 * io.quorate.health.timeline.Timeline}. Nothing here is stored: the entries are derived when they are requested, so records that
 * earlier releases stored are described in the same way as new records.
 */
@NullMarked
package io.quorate.health.timeline;

import org.jspecify.annotations.NullMarked;
