/** Controls HAProxy through its runtime API. */
@NullMarked
package io.quorate.proxy.haproxy;

import org.jspecify.annotations.NullMarked;
