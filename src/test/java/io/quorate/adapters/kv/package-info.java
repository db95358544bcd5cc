/**
 * Tests of the external key-value stores. All stores share one contract test, run against real etcd and ZooKeeper
 * servers and a fake Consul.
 *
 * <p>Read {@link io.quorate.adapters.kv.StoreContract} first.
 */
@NullMarked
package io.quorate.adapters.kv;

import org.jspecify.annotations.NullMarked;
