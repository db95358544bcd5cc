/**
 * Publishes to Consul.
 *
 * <p>May import only {@code adapters.kv} and {@code model}. Logic that all stores share belongs in {@code adapters.kv}.
 *
 * <p>Read {@link io.quorate.adapters.kv.consul.ConsulStore} first.
 */
@NullMarked
package io.quorate.adapters.kv.consul;

import org.jspecify.annotations.NullMarked;
