/** Tests of planned takeovers on topologies in text form. */
@NullMarked
package io.quorate.control.act.recovery.plan.takeover;

import org.jspecify.annotations.NullMarked;
