package io.quorate.http.auth;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.http.Authentication;
import io.quorate.http.Caller;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;

/** Identifies the caller of a request. Named users are left to {@link UserAuthenticator}. */
public final class Authenticator {

    private static final String READ_ONLY_USER = "readonly";
    private static final HttpResponse UNAUTHORIZED_RESPONSE = HttpResponse.create()
            .withStatus(401)
            .addHeader(RawHeader.create("WWW-Authenticate", "Basic realm=\"Authorization Required\""))
            .withEntity(HttpEntities.create(ContentTypes.TEXT_PLAIN_UTF8, "Not Authorized\n"));

    private final Authentication authentication;
    private final UnixGroups groups;
    private final AccessTokens tokens;

    public Authenticator(Authentication authentication, UnixGroups groups, AccessTokens tokens) {
        this.authentication = authentication;
        this.groups = groups;
        this.tokens = tokens;
    }

    /** Empty if the caller has no access at all. */
    public Optional<Caller> caller(HttpRequest request) {
        return switch (authentication.method()) {
            case NONE -> Optional.of(new Caller("", /* mayWrite= */ true)).map(this::applyReadOnly);
            case USERS -> Optional.empty();
            case READ_ONLY -> Optional.of(new Caller("", /* mayWrite= */ false));
            case TOKEN -> Optional.of(tokenCaller(request)).map(this::applyReadOnly);
            case PROXY -> Optional.of(proxyCaller(request)).map(this::applyReadOnly);
            case BASIC ->
                BasicCredentials.of(request)
                        .filter(this::matchesConfiguredAccount)
                        .map(credentials -> applyReadOnly(new Caller(credentials.user(), /* mayWrite= */ true)));
            case MULTI ->
                BasicCredentials.of(request)
                        .filter(credentials ->
                                credentials.user().equals(READ_ONLY_USER) || matchesConfiguredAccount(credentials))
                        .map(credentials -> applyReadOnly(new Caller(
                                credentials.user(), !credentials.user().equals(READ_ONLY_USER))));
        };
    }

    public HttpResponse unauthorizedResponse() {
        return UNAUTHORIZED_RESPONSE;
    }

    private Caller applyReadOnly(Caller caller) {
        return authentication.readOnly() ? new Caller("", /* mayWrite= */ false) : caller;
    }

    private Caller tokenCaller(HttpRequest request) {
        boolean isConfiguredAccount = !authentication.user().isEmpty()
                && BasicCredentials.of(request)
                        .filter(this::matchesConfiguredAccount)
                        .isPresent();
        return isConfiguredAccount
                ? new Caller(authentication.user(), /* mayWrite= */ true)
                : tokens.owner(request)
                        .map(owner -> new Caller(owner, /* mayWrite= */ true))
                        .orElse(new Caller("", /* mayWrite= */ false));
    }

    private Caller proxyCaller(HttpRequest request) {
        String user = request.getHeader(authentication.userHeader())
                .map(HttpHeader::value)
                .orElse("");
        return new Caller(user, mayWriteBehindProxy(authentication, groups, user));
    }

    static boolean mayWriteBehindProxy(Authentication authentication, UnixGroups groups, String user) {
        boolean allowsAll = authentication.powerUsers().contains("*");
        boolean isPowerUser = !user.isEmpty() && authentication.powerUsers().contains(user);
        boolean isInPowerGroup = !user.isEmpty()
                && authentication.powerGroups().stream().anyMatch(group -> groups.isMember(user, group));
        return allowsAll || isPowerUser || isInPowerGroup;
    }

    /** Whether the user name and password match the configured account. Compares in constant time. */
    private boolean matchesConfiguredAccount(BasicCredentials supplied) {
        boolean userMatches = constantTimeEquals(supplied.user(), authentication.user());
        boolean passwordMatches = constantTimeEquals(supplied.password().reveal(), authentication.password());
        return userMatches && passwordMatches;
    }

    private static boolean constantTimeEquals(String supplied, String expected) {
        return MessageDigest.isEqual(
                supplied.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8));
    }
}
