@NullMarked
package io.quorate.service.local;

import org.jspecify.annotations.NullMarked;
