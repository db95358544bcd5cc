package io.quorate.model;

import java.time.Instant;

/**
 * One entry in a recovery's timeline: a decision, a statement, a hook or an outcome.
 *
 * @param id counts up across all recoveries and is the same on every node
 * @param at the time of the step by the clock of the node that runs the recovery, with millisecond precision
 */
public record RecoveryStep(long id, String recoveryUid, Instant at, String message) {}
