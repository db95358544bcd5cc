/** Changes servers. Each subpackage keeps its decisions in {@code plan}, which has no clock and no I/O. */
@NullMarked
package io.quorate.control.act;

import org.jspecify.annotations.NullMarked;
