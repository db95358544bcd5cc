/** The list of supported kinds of proxy. */
@NullMarked
package io.quorate.proxy.kinds;

import org.jspecify.annotations.NullMarked;
