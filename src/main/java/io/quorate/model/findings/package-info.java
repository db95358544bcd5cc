/** Findings: the problems that Quorate reports about clusters and about itself. The values do no I/O. */
@NullMarked
package io.quorate.model.findings;

import org.jspecify.annotations.NullMarked;
