@NullMarked
package io.quorate.http.v1.recovery;

import org.jspecify.annotations.NullMarked;
