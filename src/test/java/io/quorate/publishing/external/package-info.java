@NullMarked
package io.quorate.publishing.external;

import org.jspecify.annotations.NullMarked;
