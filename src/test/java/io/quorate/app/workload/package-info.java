/** Runs harmless but awkward application workloads against the recommended set-up. */
@NullMarked
package io.quorate.app.workload;

import org.jspecify.annotations.NullMarked;
