/** Keeps the proxies' routes current. Start with {@link io.quorate.proxy.control.ProxyController}. */
@NullMarked
package io.quorate.proxy.control;

import org.jspecify.annotations.NullMarked;
