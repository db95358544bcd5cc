/** Named users and their roles. The values do no I/O. */
@NullMarked
package io.quorate.model.users;

import org.jspecify.annotations.NullMarked;
