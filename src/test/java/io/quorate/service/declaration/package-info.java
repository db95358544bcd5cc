@NullMarked
package io.quorate.service.declaration;

import org.jspecify.annotations.NullMarked;
