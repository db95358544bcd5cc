/** The journal in an SQLite file. */
@NullMarked
package io.quorate.journal.sqlite;

import org.jspecify.annotations.NullMarked;
