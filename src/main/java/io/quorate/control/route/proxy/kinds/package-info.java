/** The list of supported kinds of proxy, and the check of their configuration. */
@NullMarked
package io.quorate.control.route.proxy.kinds;

import org.jspecify.annotations.NullMarked;
