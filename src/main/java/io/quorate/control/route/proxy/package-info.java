/** What Quorate needs from a proxy. Start with {@link io.quorate.control.route.proxy.Proxy}. */
@NullMarked
package io.quorate.control.route.proxy;

import org.jspecify.annotations.NullMarked;
