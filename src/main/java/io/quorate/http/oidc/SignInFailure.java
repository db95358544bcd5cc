package io.quorate.http.oidc;

import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * Ends a sign-in. The browser gets only the reason's code. The message goes to the log, so it must contain no secret,
 * authorization code or token. There is no cause, because a library's exception may quote them.
 */
final class SignInFailure extends Exception {

    private static final long serialVersionUID = 1;

    enum Reason {
        PROVIDER_UNAVAILABLE,
        PROVIDER_MISCONFIGURED,
        ACCESS_DENIED,
        INVALID_STATE,
        INVALID_TOKEN,
        NO_ROLE,
        UNAVAILABLE;

        /** The value of the web UI's {@code signInError} parameter. */
        String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Reason reason;

    SignInFailure(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** Of an unexpected exception, keeps only the type and the origin. */
    static SignInFailure of(Throwable thrown) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (cause instanceof SignInFailure failure) {
            return failure;
        }
        return new SignInFailure(
                Reason.UNAVAILABLE,
                "internal error: " + cause.getClass().getName() + " at "
                        + Stream.of(cause.getStackTrace()).limit(3).toList());
    }

    /** Translates an OAuth error code. Its description is left out, because a provider may quote the request there. */
    static SignInFailure ofOAuthError(String error) {
        String prefix = "the provider answered " + (error.matches("[a-z_]{1,40}") ? error : "with an error");
        return switch (error) {
            case "access_denied", "login_required", "consent_required", "interaction_required" ->
                new SignInFailure(
                        Reason.ACCESS_DENIED, prefix + "; the user cancelled, or is not assigned to this client");
            case "server_error", "temporarily_unavailable" ->
                new SignInFailure(Reason.PROVIDER_UNAVAILABLE, prefix + "; see the provider's log");
            case "invalid_grant" ->
                new SignInFailure(
                        Reason.INVALID_STATE,
                        prefix + "; the authorization code has expired or was used. If this happens every time, check"
                                + " that all nodes behind one address have the same OIDCRedirectURL");
            case "invalid_scope" ->
                new SignInFailure(
                        Reason.PROVIDER_MISCONFIGURED,
                        prefix
                                + "; remove from OIDCScopes each scope that the provider does not know, such as groups in Keycloak");
            default ->
                new SignInFailure(
                        Reason.PROVIDER_MISCONFIGURED,
                        prefix + "; check OIDCClientID and OIDCClientSecret, and that the client may use the"
                                + " authorization code flow");
        };
    }

    Reason reason() {
        return reason;
    }
}
