@NullMarked
package io.quorate.adapters.hooks;

import org.jspecify.annotations.NullMarked;
