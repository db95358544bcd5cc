/** hraftd's key-value and membership API. */
@NullMarked
package io.quorate.http.hraftd;

import org.jspecify.annotations.NullMarked;
