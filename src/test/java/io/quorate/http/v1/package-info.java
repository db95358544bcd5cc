@NullMarked
package io.quorate.http.v1;

import org.jspecify.annotations.NullMarked;
