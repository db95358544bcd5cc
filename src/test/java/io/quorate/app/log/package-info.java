@NullMarked
package io.quorate.app.log;

import org.jspecify.annotations.NullMarked;
