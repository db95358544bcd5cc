@NullMarked
package io.quorate.control.observe.discovery;

import org.jspecify.annotations.NullMarked;
