package io.quorate.model;

/** How a server's binary log ends before a restart. The constant names are stored. */
public enum LogEnding {
    /** Without a Stop event, and no unreplicated transaction is seconds younger than the first one. */
    CRASH,
    /** Without a Stop event, but the server went on writing for seconds after its last replicated transaction. */
    LATE_CRASH,
    /** With a Stop event. A shutdown ends the semi-sync waits, and MySQL then reports those commits as successful. */
    SHUTDOWN,
    /** The file is purged, or Quorate may not read it. */
    UNREADABLE
}
