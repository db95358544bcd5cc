/** Matches binlog coordinates between servers by Pseudo-GTID. */
@NullMarked
package io.quorate.control.act.operations.pseudogtid;

import org.jspecify.annotations.NullMarked;
