package io.quorate.adapters.mysql;

/** What a server is doing for one of Quorate's sessions. */
public enum SessionActivity {
    GONE,
    /** The server waits for the next request. */
    IDLE,
    /** It runs a statement that is safe to kill. */
    INTERRUPTIBLE,
    /** It runs a statement that must finish. Killing it could break a channel, end a clone or release waiting commits. */
    UNINTERRUPTIBLE
}
