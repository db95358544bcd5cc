/** Controls HAProxy through its runtime API. */
@NullMarked
package io.quorate.control.route.proxy.haproxy;

import org.jspecify.annotations.NullMarked;
