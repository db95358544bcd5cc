/**
 * Benchmarks that measure Quorate on real servers and print tables: {@code bin/bench NAME}. The results are in
 * {@code docs/reference/performance.md}.
 *
 * <p>They use the product unmodified, as a user does, and are not part of the jar.
 *
 * <p>Read {@link io.quorate.bench.FailoverBench} first.
 */
@NullMarked
package io.quorate.bench;

import org.jspecify.annotations.NullMarked;
