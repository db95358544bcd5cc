package io.quorate.model.rewind;

/** Whether a server's errant transactions can be undone. */
public sealed interface Reversibility permits Reversal, Irreversible {}
