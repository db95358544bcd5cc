/** Read-only queries that operators send to servers. */
@NullMarked
package io.quorate.operations.query;

import org.jspecify.annotations.NullMarked;
