/** The journal's tables and rows, common to SQLite and MySQL. */
@NullMarked
package io.quorate.consensus.journal.store;

import org.jspecify.annotations.NullMarked;
