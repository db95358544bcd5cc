/**
 * The SQL with which several nodes use one MySQL journal. Start with
 * {@link io.quorate.consensus.journal.shared.SharedJournal}.
 */
@NullMarked
package io.quorate.consensus.journal.shared;

import org.jspecify.annotations.NullMarked;
