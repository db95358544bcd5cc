package io.quorate.model.findings;

/** How urgent a finding is, from least to most urgent. */
public enum FindingSeverity {
    /** The severity of an empty list of findings. No finding has it. */
    OK,
    INFO,
    WARNING,
    CRITICAL
}
