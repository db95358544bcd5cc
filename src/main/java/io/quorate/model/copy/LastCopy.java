package io.quorate.model.copy;

import io.quorate.model.RecordEntry;

/** The server's last successful copy or rewind. */
public record LastCopy(PendingCopy copy) implements RecordEntry {}
