package io.quorate.service.users;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.UserChange;
import io.quorate.consensus.statemachine.UserState;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.Secret;
import io.quorate.model.users.ApiToken;
import io.quorate.model.users.Grant;
import io.quorate.model.users.Identity;
import io.quorate.model.users.NamedUser;
import io.quorate.model.users.Role;
import io.quorate.model.users.UserDirectory;
import io.quorate.service.Changes;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.port.Ports;
import io.quorate.service.port.TokenUses;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Creates, verifies, lists and revokes API tokens. A token has the form {@code qrt_ID_SECRET}. */
public record ApiTokens(
        ReplicatedLog log, InstantSource clock, TokenUses uses, UserDirectory directory, ReadModel readModel) {

    private static final Pattern TOKEN = Pattern.compile("qrt_([0-9a-f]{16})_[0-9a-f]{64}");
    private static final int MAX_NAME_LENGTH = 100;
    private static final int MAX_CLUSTERS = 100;
    private static final int MAX_ALIAS_LENGTH = 255;

    /** A new token and its secret, which cannot be shown again. */
    public record Created(ApiToken token, Secret secret) {}

    public static ApiTokens of(Ports ports, UserDirectory directory) {
        return new ApiTokens(ports.log(), ports.clock(), ports.tokenUses(), directory, ports.readModel());
    }

    /** Empty if the token is forged, expired or revoked, or if its owner no longer has a role. */
    public Optional<Identity> authenticate(String secret) {
        Instant now = clock.instant();
        // The log drops an expired token, but a client that still sends it must stay visible.
        Optional<ApiToken> presented = idOf(secret)
                .flatMap(id -> Optional.ofNullable(state().apiTokens().get(id))
                        .or(() -> uses.token(id).filter(token -> !token.isValidAt(now))))
                .filter(token -> Secrets.areEqual(Secrets.digest(secret), token.secretDigest()));
        presented.ifPresent(token -> uses.record(token, now));
        return presented
                .filter(token -> token.isValidAt(now))
                .flatMap(token -> directory
                        .identityOf(token.owner())
                        .map(owner -> new Identity(
                                owner.name(),
                                owner.permissions().limitedTo(token.grant()),
                                owner.user(),
                                Optional.of(token))));
    }

    /** Whether the token is well-formed but unknown here, as a new token is on a follower that lags. */
    public boolean mayBeTooNew(String secret) {
        return idOf(secret).filter(id -> !state().apiTokens().containsKey(id)).isPresent();
    }

    public CompletionStage<Created> create(Identity caller, String name, Grant grant, long lifetimeSeconds) {
        NamedUser owner = caller.user()
                .filter(user -> caller.token().isEmpty())
                .orElseThrow(() -> new Rejected(
                        ProblemCode.NOT_PERMITTED,
                        "only a person can create an API token; an API token or HTTPAuthUser cannot",
                        "Sign in with a password or through single sign-on."));
        validate(name, grant, lifetimeSeconds);
        if (!caller.permissions().includes(grant)) {
            throw new Rejected(
                    ProblemCode.NOT_PERMITTED,
                    "a token with the role " + grant.describe() + " would exceed the roles of " + caller.name() + ": "
                            + caller.permissions().describe(),
                    "Choose a lower role, or limit the token to your clusters.");
        }
        grant.clusters().ifPresent(aliases -> aliases.forEach(this::requireKnown));
        String id = Secrets.randomHex(8);
        String secret = "qrt_" + id + "_" + Secrets.randomHex(32);
        Instant now = clock.instant();
        ApiToken token =
                new ApiToken(id, name, owner, grant, now, now.plusSeconds(lifetimeSeconds), Secrets.digest(secret));
        return log.propose(new UserChange.CreateApiToken(token))
                .thenApply(Changes::valueOrThrow)
                .thenApply(_ -> new Created(token, Secret.of(secret)));
    }

    /** A token with a misspelt alias would fail only when it is needed. */
    private void requireKnown(String alias) {
        FleetView view = readModel.view();
        if (!view.isRecordedAlias(alias)
                && view.clusters().stream().noneMatch(cluster -> cluster.alias().equals(alias))) {
            throw new Rejected(
                    ProblemCode.INVALID_BODY,
                    "no cluster has the alias '" + alias + "'",
                    "Correct the alias, or discover the cluster first.");
        }
    }

    private void validate(String name, Grant grant, long lifetimeSeconds) {
        if (name.isBlank() || name.length() > MAX_NAME_LENGTH) {
            throw Rejected.invalidField("name", "must have 1 to " + MAX_NAME_LENGTH + " characters");
        }
        long maxSeconds = directory.maxTokenLifetime().toSeconds();
        if (lifetimeSeconds < 1 || lifetimeSeconds > maxSeconds) {
            throw Rejected.invalidField(
                    "expiresInSeconds",
                    "is " + lifetimeSeconds + "; expected 1 to " + maxSeconds + " (APITokenMaxDays)");
        }
        grant.clusters().ifPresent(aliases -> {
            if (grant.role() == Role.VIEWER) {
                throw Rejected.invalidField("clusters", "must be omitted: " + Grant.VIEWERS_READ_ALL_CLUSTERS);
            }
            if (aliases.isEmpty()
                    || aliases.size() > MAX_CLUSTERS
                    || aliases.stream().anyMatch(alias -> alias.isBlank() || alias.length() > MAX_ALIAS_LENGTH)) {
                throw Rejected.invalidField(
                        "clusters", "must list 1 to " + MAX_CLUSTERS + " aliases; omit it for all clusters");
            }
        });
    }

    /** The unexpired tokens that the caller may revoke: all for an admin, a user's own, or just the calling token. */
    public List<ApiToken> list(Identity caller) {
        return state().apiTokens().values().stream()
                .filter(token -> token.isValidAt(clock.instant()) && mayManage(caller, token))
                .sorted(Comparator.comparing(ApiToken::createdAt))
                .toList();
    }

    public CompletionStage<ApiToken> revoke(Identity caller, String id) {
        // The message omits the ID, because a caller may have passed the token itself by mistake.
        ApiToken token = Optional.ofNullable(state().apiTokens().get(id))
                .filter(candidate -> mayManage(caller, candidate))
                .orElseThrow(() -> new Rejected(
                        ProblemCode.UNKNOWN_TOKEN, "no API token that " + caller.name() + " may revoke has this ID"));
        return log.propose(new UserChange.RevokeApiToken(id)).thenApply(outcome -> token);
    }

    /**
     * Gives the user's tokens the groups that the provider has just reported. Does not wait, so that signing in works
     * without a quorum. If the proposal fails, the next sign-in repeats it.
     */
    public void updateOwner(NamedUser owner) {
        if (state().tokensOf(owner).stream().anyMatch(token -> !token.owner().equals(owner))) {
            log.propose(new UserChange.UpdateTokenOwner(owner));
        }
    }

    private static boolean mayManage(Identity caller, ApiToken token) {
        return caller.permissions().hasOnAllClusters(Role.ADMIN)
                || caller.token()
                        .map(callingToken -> callingToken.id().equals(token.id()))
                        .orElseGet(() -> caller.user().filter(token::isOwnedBy).isPresent());
    }

    private static Optional<String> idOf(String secret) {
        return Optional.of(TOKEN.matcher(secret)).filter(Matcher::matches).map(matcher -> matcher.group(1));
    }

    private UserState state() {
        return log.state().registrations().userState();
    }
}
