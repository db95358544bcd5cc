package io.quorate.http.v2.live;

import io.quorate.http.Authentication;
import io.quorate.http.Caller;
import io.quorate.http.HttpSettings;
import io.quorate.http.auth.UserAuthenticator;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.LiveEndpoints;
import io.quorate.http.v2.Reply;
import io.quorate.model.Secret;
import io.quorate.model.users.Identity;
import io.quorate.model.users.NamedUser;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.api.v2.SessionDocument;
import io.quorate.service.api.v2.SignInRequest;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.Ports;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Describes the caller, and signs local users in and out. Any node serves these routes, even without a quorum. */
public record SessionRoutes(Ports ports, HttpSettings settings, UserAuthenticator authenticator) {

    public List<Endpoint> endpoints() {
        return List.of(
                LiveEndpoints.SESSION.handledBy(call -> Reply.of(document(call.caller()))),
                LiveEndpoints.SIGN_IN.handledAsyncBy(this::signIn),
                LiveEndpoints.SIGN_OUT.handledAsyncBy(this::signOut));
    }

    static Rejected noNamedUsers() {
        return new Rejected(
                ProblemCode.REFUSED, "this node has no named users", "Set AuthenticationMethod to \"users\".");
    }

    private CompletionStage<Reply> signIn(Call call) {
        Authentication authentication = settings.authentication();
        if (!authentication.hasNamedUsers()) {
            throw noNamedUsers();
        }
        SignInRequest request = call.body(SignInRequest.class);
        NamedUser user = NamedUser.local(request.user());
        Caller caller =
                Caller.of(Identity.of(user, authentication.users().permissionsOf(user)), authentication.readOnly());
        return authenticator
                .checkPassword(request.user(), Secret.of(request.password()), call.http())
                .thenCompose(isCorrect -> isCorrect
                        ? authenticator.sessions().startSession(user, call.http())
                        : CompletableFuture.completedFuture(Optional.<String>empty()))
                .thenApply(cookie -> Reply.of(document(caller))
                        .withHeader("Set-Cookie", cookie.orElseThrow(SessionRoutes::wrongPassword))
                        // Without a note, the reply's message would quote the body, and with it the password.
                        .withAuditNote("Signed in"));
    }

    private static Rejected wrongPassword() {
        return new Rejected(
                ProblemCode.NOT_AUTHENTICATED,
                "the user name or the password is wrong",
                "Try again, or ask an administrator for a new password.");
    }

    private CompletionStage<Reply> signOut(Call call) {
        if (!settings.authentication().hasNamedUsers()) {
            throw noNamedUsers();
        }
        return authenticator
                .sessions()
                .endSession(call.http())
                .thenApply(cookie -> Reply.noContent().withHeader("Set-Cookie", cookie));
    }

    private SessionDocument document(Caller caller) {
        Authentication authentication = settings.authentication();
        HttpSettings.WebUi webUi = caller.permissions().isEmpty() ? new HttpSettings.WebUi("", "") : settings.webUi();
        return new SessionDocument(
                caller.user(),
                caller.mayWrite(),
                ports.localMember().filter(LocalMember::isRaft).isPresent(),
                webUi.message(),
                webUi.hiddenHostText(),
                new SessionDocument.SignInMethods(
                        authentication.hasNamedUsers(),
                        !authentication.users().passwordHashes().isEmpty(),
                        authentication.oidc().isPresent()),
                caller.permissions().grants().stream()
                        .map(grant -> new SessionDocument.RoleGrant(grant.role(), grant.clusters()))
                        .toList());
    }
}
