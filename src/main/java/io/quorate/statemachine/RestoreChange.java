package io.quorate.statemachine;

/** Changes that only a restore proposes. */
public sealed interface RestoreChange extends Change permits RestoreRecoveries {}
