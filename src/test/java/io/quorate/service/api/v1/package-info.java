@NullMarked
package io.quorate.service.api.v1;

import org.jspecify.annotations.NullMarked;
