@NullMarked
package io.quorate.demo;

import org.jspecify.annotations.NullMarked;
