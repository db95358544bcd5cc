/**
 * The entry point. The sub-packages hold the commands and the wiring of a node, and no domain rule.
 */
@NullMarked
package io.quorate.app;

import org.jspecify.annotations.NullMarked;
