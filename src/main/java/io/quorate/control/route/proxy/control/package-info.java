/** Keeps the proxies' routes current. Start with {@link io.quorate.control.route.proxy.control.ProxyController}. */
@NullMarked
package io.quorate.control.route.proxy.control;

import org.jspecify.annotations.NullMarked;
