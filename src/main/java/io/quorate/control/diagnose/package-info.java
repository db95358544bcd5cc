/** Decides what is wrong with a cluster, and whether to start a recovery. */
@NullMarked
package io.quorate.control.diagnose;

import org.jspecify.annotations.NullMarked;
