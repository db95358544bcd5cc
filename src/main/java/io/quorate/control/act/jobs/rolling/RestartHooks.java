package io.quorate.control.act.jobs.rolling;

/** Tells whether a cluster has {@code RestartProcesses}. */
@FunctionalInterface
public interface RestartHooks {

    /** @param hookSet the cluster's hook set; empty for the top-level hooks */
    boolean areConfigured(String hookSet);
}
