/** The journal in an SQLite file. */
@NullMarked
package io.quorate.consensus.journal.sqlite;

import org.jspecify.annotations.NullMarked;
