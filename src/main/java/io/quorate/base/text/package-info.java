/** Text functions that the server and the client jar share. Uses only the JDK. */
@NullMarked
package io.quorate.base.text;

import org.jspecify.annotations.NullMarked;
