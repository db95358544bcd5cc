package io.quorate.sim.server;

/** How an I/O thread hangs in a write to its relay log. */
public enum RelayLogStall {
    /** The replica status shows the wait, as on MySQL with a full disk. */
    VISIBLE,
    /** The thread blocks the replica status, as on MariaDB, and on MySQL with a frozen disk. */
    HIDDEN
}
