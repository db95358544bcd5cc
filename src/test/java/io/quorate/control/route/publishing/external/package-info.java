@NullMarked
package io.quorate.control.route.publishing.external;

import org.jspecify.annotations.NullMarked;
