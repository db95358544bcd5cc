/** Tests of planned takeovers, run against in-memory fake servers. */
@NullMarked
package io.quorate.recovery.run.takeover;

import org.jspecify.annotations.NullMarked;
