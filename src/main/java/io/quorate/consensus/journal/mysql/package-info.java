/** The journal in a MySQL schema. */
@NullMarked
package io.quorate.consensus.journal.mysql;

import org.jspecify.annotations.NullMarked;
