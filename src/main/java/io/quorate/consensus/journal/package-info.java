/**
 * An Akka Persistence plugin over plain JDBC: a journal and a snapshot store in one SQLite file or MySQL-compatible
 * schema. Every acknowledged write is on disk, and data that fails verification is never returned.
 *
 * <p>The plugin does not interpret events. It never repairs, skips or retries: a damaged row, a gap or a connection
 * lost during a commit causes an error that gives the location.
 *
 * <p>Read {@link io.quorate.consensus.journal.JdbcJournal} first, then {@code JournalStore} (the database interface)
 * and {@code Appender} (group commit).
 */
@NullMarked
package io.quorate.consensus.journal;

import org.jspecify.annotations.NullMarked;
