/** Starts the parts of a node and connects them. */
@NullMarked
package io.quorate.app.node;

import org.jspecify.annotations.NullMarked;
