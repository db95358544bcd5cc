/**
 * Publishes to ZooKeeper.
 *
 * <p>May import only {@code adapters.kv} and {@code model}. Logic that all stores share belongs in {@code adapters.kv}.
 *
 * <p>Read {@link io.quorate.adapters.kv.zookeeper.ZooKeeperStore} first.
 */
@NullMarked
package io.quorate.adapters.kv.zookeeper;

import org.jspecify.annotations.NullMarked;
