/** Changes the semi-sync settings of a running cluster, for the reconciler or as a recovery. */
@NullMarked
package io.quorate.control.act.recovery.run.semisync;

import org.jspecify.annotations.NullMarked;
