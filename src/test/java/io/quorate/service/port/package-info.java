@NullMarked
package io.quorate.service.port;

import org.jspecify.annotations.NullMarked;
