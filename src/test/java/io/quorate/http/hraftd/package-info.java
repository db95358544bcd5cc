@NullMarked
package io.quorate.http.hraftd;

import org.jspecify.annotations.NullMarked;
