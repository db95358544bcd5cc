/**
 * Tests of Raft clusters whose nodes are separate processes, each in its own network namespace where that is allowed.
 * The tests kill, pause, partition and slow down nodes and fill their disks while clients read and write, and then
 * check the clients' history. They also configure, join, replace, move and recover nodes as the manual describes.
 *
 * <p>These are black-box tests: they use only HTTP, commands, log output and exit statuses.
 *
 * <p>Start with {@link io.quorate.app.cluster.CrashIT}, then {@link io.quorate.app.cluster.QuorateCluster}.
 */
@NullMarked
package io.quorate.app.cluster;

import org.jspecify.annotations.NullMarked;
