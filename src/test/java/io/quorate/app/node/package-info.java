@NullMarked
package io.quorate.app.node;

import org.jspecify.annotations.NullMarked;
