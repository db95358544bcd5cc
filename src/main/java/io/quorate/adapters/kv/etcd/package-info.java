/**
 * Publishes to etcd.
 *
 * <p>May import only {@code adapters.kv} and {@code model}. Logic that all stores share belongs in {@code adapters.kv}.
 *
 * <p>Read {@link io.quorate.adapters.kv.etcd.EtcdStore} first.
 */
@NullMarked
package io.quorate.adapters.kv.etcd;

import org.jspecify.annotations.NullMarked;
