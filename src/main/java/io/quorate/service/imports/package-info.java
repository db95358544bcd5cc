/** Turns the state of orchestrator or ham4db into changes of the replicated state. Start with {@code ImportPlan}. */
@NullMarked
package io.quorate.service.imports;

import org.jspecify.annotations.NullMarked;
