/**
 * Undoes a server's errant transactions over SQL. {@link io.quorate.adapters.mysql.rewind.TableChanges} reduces the logged changes
 * of a table to two states of each row. {@link io.quorate.adapters.mysql.rewind.UndoTransaction} deletes the rows of the later
 * state and inserts those of the earlier one, so the order of the changes cannot violate a unique key.
 */
@NullMarked
package io.quorate.adapters.mysql.rewind;

import org.jspecify.annotations.NullMarked;
