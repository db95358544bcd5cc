/**
 * The effective settings of each replication cluster: the configuration file's values, with the cluster's own overrides
 * applied.
 *
 * <p>Does no I/O and reads no clock. Callers ask {@link io.quorate.control.diagnose.policy.Policies} each time they
 * need a setting, and keep the result only for the task at hand.
 *
 * <p>Start with {@link io.quorate.control.diagnose.policy.ClusterPolicy}.
 */
@NullMarked
package io.quorate.control.diagnose.policy;

import org.jspecify.annotations.NullMarked;
