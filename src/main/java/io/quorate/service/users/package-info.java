/** Passwords, sessions and API tokens of named users. {@link io.quorate.service.Authorizer} enforces their roles. */
@NullMarked
package io.quorate.service.users;

import org.jspecify.annotations.NullMarked;
