package io.quorate.consensus.statemachine;

/** Changes that only a restore proposes. */
public sealed interface RestoreChange extends Change permits RestoreRecoveries {}
