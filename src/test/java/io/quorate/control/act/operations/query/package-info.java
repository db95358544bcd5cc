@NullMarked
package io.quorate.control.act.operations.query;

import org.jspecify.annotations.NullMarked;
