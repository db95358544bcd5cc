/**
 * Controls ProxySQL through its admin interface. Start with {@link io.quorate.control.route.proxy.proxysql.ProxySql}.
 *
 * <p>The behaviour that this package relies on was taken from the source of ProxySQL 2.7. The tests run against a
 * stand-in unless they are given a real ProxySQL.
 */
@NullMarked
package io.quorate.control.route.proxy.proxysql;

import org.jspecify.annotations.NullMarked;
