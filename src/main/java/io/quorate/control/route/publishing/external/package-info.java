/** Copies the stored primaries to Consul, etcd and ZooKeeper. */
@NullMarked
package io.quorate.control.route.publishing.external;

import org.jspecify.annotations.NullMarked;
