@NullMarked
package io.quorate.control.observe.readmodel;

import org.jspecify.annotations.NullMarked;
