/** Who may change which servers. {@code consensus.statemachine.Claims} applies the rule to the replicated state. */
@NullMarked
package io.quorate.model.claims;

import org.jspecify.annotations.NullMarked;
