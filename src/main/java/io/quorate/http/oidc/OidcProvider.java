package io.quorate.http.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jwt.JWT;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.AccessToken;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCScopeValue;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import io.quorate.http.OidcSettings;
import io.quorate.http.oidc.SignInFailure.Reason;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Speaks OpenID Connect with the configured provider. All methods block. Sign-ins are rare, so each reads the
 * provider's metadata and keys anew: a new key works at once, and a withdrawn key is refused at once.
 */
final class OidcProvider {

    /** Public-key algorithms only. With HMAC, anyone who knows the client secret could sign a token. */
    private static final Set<JWSAlgorithm> ALLOWED_ALGORITHMS = Set.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.PS384,
            JWSAlgorithm.PS512,
            JWSAlgorithm.ES256,
            JWSAlgorithm.ES384,
            JWSAlgorithm.ES512);

    private static final int MAX_CLOCK_SKEW_SECONDS = 60;

    private final OidcSettings settings;
    private final ClientID clientId;
    private final ProviderHttp http;

    OidcProvider(OidcSettings settings) {
        this.settings = settings;
        this.clientId = new ClientID(settings.clientId());
        this.http = new ProviderHttp(settings);
    }

    /** The address of the provider's sign-in page for this attempt. */
    URI authorizationUrl(LoginAttempt attempt) throws SignInFailure {
        Scope scope = new Scope(OIDCScopeValue.OPENID);
        settings.scopes().forEach(scope::add);
        return new AuthenticationRequest.Builder(ResponseType.CODE, scope, clientId, settings.redirectUrl())
                .endpointURI(discover().getAuthorizationEndpointURI())
                .state(new State(attempt.state()))
                .nonce(new Nonce(attempt.nonce()))
                .codeChallenge(new CodeVerifier(attempt.codeVerifier()), CodeChallengeMethod.S256)
                .build()
                .toURI();
    }

    /**
     * Exchanges the authorization code for an ID token, and verifies the token.
     *
     * @param callbackIssuer the callback's {@code iss} parameter (RFC 9207)
     */
    UserClaims authenticate(LoginAttempt attempt, String code, Optional<String> callbackIssuer) throws SignInFailure {
        OIDCProviderMetadata metadata = discover();
        if (callbackIssuer
                .map(issuer -> !issuer.equals(settings.issuer()))
                .orElse(metadata.supportsAuthorizationResponseIssuerParam())) {
            throw new SignInFailure(
                    Reason.INVALID_TOKEN, "the callback's iss parameter is missing or is not OIDCIssuer");
        }
        OIDCTokens tokens = redeem(metadata, attempt, code);
        UserClaims user = userOf(verify(metadata, tokens.getIDToken(), attempt));
        boolean isComplete = user.has(settings.nameClaim()) && user.has(settings.groupsClaim());
        return isComplete || metadata.getUserInfoEndpointURI() == null
                ? user
                : user.withFallback(userInfo(metadata, tokens.getAccessToken(), user.subject()));
    }

    private OIDCProviderMetadata discover() throws SignInFailure {
        URI address = URI.create(settings.issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration");
        OIDCProviderMetadata metadata;
        try {
            metadata = OIDCProviderMetadata.parse(http.get(address));
        } catch (ParseException e) {
            throw misconfigured(address + " is not OpenID Connect metadata: " + e.getMessage() + "; check OIDCIssuer");
        }
        if (!metadata.getIssuer().getValue().equals(settings.issuer())) {
            throw misconfigured("the provider calls itself " + metadata.getIssuer() + ", but OIDCIssuer is "
                    + settings.issuer() + "; the two must be identical");
        }
        URI authorizationEndpoint = metadata.getAuthorizationEndpointURI();
        if (authorizationEndpoint == null
                || !OidcSettings.isSecure(authorizationEndpoint)
                || metadata.getTokenEndpointURI() == null) {
            throw misconfigured(address + " names no HTTPS authorization endpoint or no token endpoint; enable the"
                    + " authorization code flow at the provider");
        }
        return metadata;
    }

    private OIDCTokens redeem(OIDCProviderMetadata metadata, LoginAttempt attempt, String code) throws SignInFailure {
        URI endpoint = metadata.getTokenEndpointURI();
        AuthorizationCodeGrant grant = new AuthorizationCodeGrant(
                new AuthorizationCode(code), settings.redirectUrl(), new CodeVerifier(attempt.codeVerifier()));
        TokenRequest.Builder request = settings.clientSecret().isEmpty()
                ? new TokenRequest.Builder(endpoint, clientId, grant)
                : new TokenRequest.Builder(endpoint, clientAuthentication(metadata), grant);
        HTTPResponse response = http.send(request.build().toHTTPRequest());
        if (response.getStatusCode() != 200) {
            throw SignInFailure.ofOAuthError(
                    Objects.requireNonNullElse(ErrorObject.parse(response).getCode(), ""));
        }
        try {
            OIDCTokens tokens = OIDCTokenResponse.parse(response).getOIDCTokens();
            if (tokens.getIDToken() != null) {
                return tokens;
            }
        } catch (ParseException e) {
            // The parser's message may quote a token.
            throw new SignInFailure(
                    Reason.INVALID_TOKEN, endpoint + " sent a malformed token response; see the provider's log");
        }
        throw misconfigured(endpoint + " sent no ID token; allow the scope openid for this client");
    }

    private ClientAuthentication clientAuthentication(OIDCProviderMetadata metadata) {
        Secret secret = new Secret(settings.clientSecret().reveal());
        List<ClientAuthenticationMethod> methods =
                Objects.requireNonNullElse(metadata.getTokenEndpointAuthMethods(), List.of());
        return methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_POST)
                        && !methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC)
                ? new ClientSecretPost(clientId, secret)
                : new ClientSecretBasic(clientId, secret);
    }

    private IDTokenClaimsSet verify(OIDCProviderMetadata metadata, JWT idToken, LoginAttempt attempt)
            throws SignInFailure {
        IDTokenValidator validator = new IDTokenValidator(
                new Issuer(settings.issuer()),
                clientId,
                new JWSVerificationKeySelector<>(ALLOWED_ALGORITHMS, new ImmutableJWKSet<>(keys(metadata))),
                /* jweKeySelector= */ null);
        validator.setMaxClockSkew(MAX_CLOCK_SKEW_SECONDS);
        try {
            return validator.validate(idToken, new Nonce(attempt.nonce()));
        } catch (BadJOSEException | JOSEException e) {
            throw new SignInFailure(
                    Reason.INVALID_TOKEN,
                    "the ID token was refused: " + e.getMessage() + "; check this node's clock and OIDCClientID, and"
                            + " that the provider signs ID tokens with RSA or ECDSA and does not encrypt them");
        }
    }

    /** Adds the two checks that Nimbus's validator leaves out. */
    private UserClaims userOf(IDTokenClaimsSet idToken) throws SignInFailure {
        Object authorizedParty = idToken.getClaim("azp");
        if (authorizedParty != null && !authorizedParty.equals(settings.clientId())) {
            throw new SignInFailure(
                    Reason.INVALID_TOKEN,
                    "the ID token was issued to the client " + authorizedParty + "; check OIDCClientID");
        }
        if (!(idToken.getClaim("sub") instanceof String subject) || subject.isBlank()) {
            throw new SignInFailure(Reason.INVALID_TOKEN, "the ID token's subject is blank; see the provider's log");
        }
        return new UserClaims(subject, idToken.toJSONObject());
    }

    private JWKSet keys(OIDCProviderMetadata metadata) throws SignInFailure {
        try {
            return JWKSet.parse(http.get(metadata.getJWKSetURI()));
        } catch (java.text.ParseException e) {
            throw misconfigured(metadata.getJWKSetURI() + " is not a JSON Web Key Set; check the provider's keys");
        }
    }

    /** Some providers put the name or the groups only in the UserInfo response. */
    private Map<String, Object> userInfo(OIDCProviderMetadata metadata, AccessToken accessToken, String subject)
            throws SignInFailure {
        URI endpoint = metadata.getUserInfoEndpointURI();
        HTTPResponse response = http.send(new UserInfoRequest(endpoint, accessToken).toHTTPRequest());
        Map<String, Object> claims;
        try {
            response.ensureStatusCode(200);
            claims = response.getBodyAsJSONObject();
        } catch (ParseException e) {
            throw misconfigured(endpoint + " did not answer with plain JSON (status " + response.getStatusCode()
                    + "); have the provider put the claims " + settings.nameClaim() + " and " + settings.groupsClaim()
                    + " in the ID token");
        }
        if (!subject.equals(claims.get("sub"))) {
            throw new SignInFailure(
                    Reason.INVALID_TOKEN,
                    endpoint + " describes another user than the ID token; see the provider's log");
        }
        return claims;
    }

    private static SignInFailure misconfigured(String message) {
        return new SignInFailure(Reason.PROVIDER_MISCONFIGURED, message);
    }
}
