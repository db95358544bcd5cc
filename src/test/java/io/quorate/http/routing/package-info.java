@NullMarked
package io.quorate.http.routing;

import org.jspecify.annotations.NullMarked;
