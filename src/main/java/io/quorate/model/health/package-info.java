/** Verdicts on whether a server or a cluster is fit for a purpose. Features ask these, and keep no rules of their own. */
@NullMarked
package io.quorate.model.health;

import org.jspecify.annotations.NullMarked;
