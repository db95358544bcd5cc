@NullMarked
package io.quorate.http.oidc;

import org.jspecify.annotations.NullMarked;
