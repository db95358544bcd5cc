/**
 * Diagnoses a replication cluster from its topology: what is wrong, the evidence for it, and whether a recovery may
 * start. Codes and conditions match orchestrator's, but a recovery requires more evidence than in orchestrator.
 *
 * <p>This package reads no clock, does no I/O, keeps no state and imports only {@code model} and {@code config.keys}. The
 * caller passes in the history of earlier probes as an {@link io.quorate.control.diagnose.analysis.AnalysisMemory}.
 *
 * <p>Start with {@link io.quorate.control.diagnose.analysis.Analyzer}, then
 * {@link io.quorate.control.diagnose.analysis.Rules}.
 */
@NullMarked
package io.quorate.control.diagnose.analysis;

import org.jspecify.annotations.NullMarked;
