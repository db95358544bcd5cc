@NullMarked
package io.quorate.service.api;

import org.jspecify.annotations.NullMarked;
