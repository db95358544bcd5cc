/** What Quorate needs from a proxy. Start with {@link io.quorate.proxy.Proxy}. */
@NullMarked
package io.quorate.proxy;

import org.jspecify.annotations.NullMarked;
