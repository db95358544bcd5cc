package io.quorate.model;

/**
 * Names a job's work on one cluster.
 *
 * @param clusterAlias the cluster's alias when the job was planned
 */
public record JobRef(long jobId, String clusterAlias) {}
