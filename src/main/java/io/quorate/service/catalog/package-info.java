/** The operations that the APIs offer, with their public names. Start with {@code OperationCatalog}. */
@NullMarked
package io.quorate.service.catalog;

import org.jspecify.annotations.NullMarked;
