/**
 * The SQL with which several nodes use one MySQL journal. Start with {@link io.quorate.journal.shared.SharedJournal}.
 */
@NullMarked
package io.quorate.journal.shared;

import org.jspecify.annotations.NullMarked;
