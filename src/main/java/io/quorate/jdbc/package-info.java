/**
 * A JDBC driver that keeps each connection on its cluster's primary. It wraps the application's own Connector/J or
 * MariaDB Connector/J, and sits below the connection pool. Applications use {@link io.quorate.jdbc.QuorateDriver} through
 * its URL, or {@link io.quorate.jdbc.QuorateDataSource}. The package depends only on {@code io.quorate.client}.
 *
 * <p>A {@code RouteFeed} passes the leader's announcements to the cluster's {@code Router}. Each connection is a {@code
 * Session}, which runs its work on a {@code Link}, a physical connection, and changes links only between transactions.
 */
@NullMarked
package io.quorate.jdbc;

import org.jspecify.annotations.NullMarked;
