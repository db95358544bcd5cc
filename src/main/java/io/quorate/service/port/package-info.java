/** What the use cases need from the rest of a node. */
@NullMarked
package io.quorate.service.port;

import org.jspecify.annotations.NullMarked;
