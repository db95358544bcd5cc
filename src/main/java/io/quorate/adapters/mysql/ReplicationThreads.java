package io.quorate.adapters.mysql;

/** The threads of a channel that a statement starts or stops. */
public enum ReplicationThreads {
    BOTH,
    IO,
    SQL
}
