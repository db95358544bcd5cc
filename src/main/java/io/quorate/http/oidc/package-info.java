/**
 * Signs users in through an OpenID Connect provider, with the authorization code flow and PKCE. Start at
 * {@link io.quorate.http.oidc.OidcRoutes}. Only {@code OidcProvider} and {@code ProviderHttp} use the Nimbus libraries.
 */
@NullMarked
package io.quorate.http.oidc;

import org.jspecify.annotations.NullMarked;
