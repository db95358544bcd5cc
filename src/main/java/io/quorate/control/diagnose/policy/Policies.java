package io.quorate.control.diagnose.policy;

/** Gives the current policy of each replication cluster. Thread-safe and non-blocking. */
@FunctionalInterface
public interface Policies {

    /**
     * The cluster's policy. An unknown cluster gets the values of the configuration file.
     *
     * @param clusterName the primary's {@code host:port}
     */
    ClusterPolicy of(String clusterName);
}
