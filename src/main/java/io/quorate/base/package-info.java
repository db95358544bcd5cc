/** Utilities that know nothing about MySQL or Quorate. */
@NullMarked
package io.quorate.base;

import org.jspecify.annotations.NullMarked;
