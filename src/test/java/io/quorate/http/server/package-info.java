@NullMarked
package io.quorate.http.server;

import org.jspecify.annotations.NullMarked;
