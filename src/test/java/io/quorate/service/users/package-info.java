@NullMarked
package io.quorate.service.users;

import org.jspecify.annotations.NullMarked;
