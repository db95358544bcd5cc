/** The journal in a MySQL schema. */
@NullMarked
package io.quorate.journal.mysql;

import org.jspecify.annotations.NullMarked;
