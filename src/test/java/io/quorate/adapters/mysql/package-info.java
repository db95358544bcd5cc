@NullMarked
package io.quorate.adapters.mysql;

import org.jspecify.annotations.NullMarked;
