@NullMarked
package io.quorate.http.v2.live;

import org.jspecify.annotations.NullMarked;
