/** Tests of planned takeovers, run against in-memory fake servers. */
@NullMarked
package io.quorate.control.act.recovery.run.takeover;

import org.jspecify.annotations.NullMarked;
