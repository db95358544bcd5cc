package io.quorate.http.v2;

import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.HttpSettings;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.Problem;
import io.quorate.model.ServerCondition;
import io.quorate.model.ServerVersion;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.ClusterDocument;
import io.quorate.service.api.v2.InstanceDocument;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Filters a list of servers by tag, state and search text. */
public final class InstanceFilter {

    public static final QueryParameter TAG = QueryParameter.text(
            "tag",
            "Filters by tag: name, name=value, ~name (the tag is absent) or ~name=value (the tag has another value)."
                    + " Separate several selectors with commas; a server must match all of them.");
    public static final QueryParameter STATE = QueryParameter.oneOf(
            "state",
            "Only servers in this state.",
            Arrays.stream(State.values()).map(State::apiName).toArray(String[]::new));
    public static final QueryParameter TEXT =
            QueryParameter.text("q", "Searches the host:port, alias, cluster, version and server ID.");

    /** The values of the {@code state} parameter. */
    enum State {
        REACHABLE,
        UNREACHABLE,
        PRIMARY,
        REPLICA,
        REPLICATING,
        NOT_REPLICATING,
        WRITABLE,
        READ_ONLY,
        DOWNTIMED,
        IN_MAINTENANCE,
        LAGGING,
        ERRANT,
        /** The server has a problem, and the configuration does not exclude the server from problem reports. */
        TROUBLED;

        String apiName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final HttpSettings settings;
    private final Instant now;

    public InstanceFilter(HttpSettings settings, Instant now) {
        this.settings = settings;
        this.now = now;
    }

    public Predicate<FleetLookup.KnownServer> predicateFor(Call call) {
        Predicate<FleetLookup.KnownServer> filter = knownServer -> true;
        Optional<String> tags = call.query(TAG.name());
        if (tags.isPresent()) {
            for (String selector : tags.get().split(",", -1)) {
                filter = filter.and(tagFilter(selector.strip()));
            }
        }
        Optional<State> state =
                call.query(STATE.name()).map(stateName -> State.valueOf(stateName.toUpperCase(Locale.ROOT)));
        if (state.isPresent()) {
            filter = filter.and(knownServer -> isInState(knownServer.cluster(), knownServer.member(), state.get()));
        }
        Optional<String> text = call.query(TEXT.name()).map(searchText -> searchText.toLowerCase(Locale.ROOT));
        return text.isPresent() ? filter.and(knownServer -> matchesText(knownServer, text.get())) : filter;
    }

    private static Predicate<FleetLookup.KnownServer> tagFilter(String selector) {
        boolean negated = selector.startsWith("~");
        String nameAndValue = negated ? selector.substring(1) : selector;
        int separatorIndex = nameAndValue.indexOf('=');
        String name = separatorIndex < 0 ? nameAndValue : nameAndValue.substring(0, separatorIndex);
        if (name.isEmpty()) {
            throw Rejected.invalidParameter(TAG.name(), selector, "name, name=value, ~name or ~name=value");
        }
        return knownServer -> {
            Map<String, String> tags = ReservedTags.view(knownServer.member().annotations());
            String actualValue = tags.get(name);
            return separatorIndex < 0
                    ? (actualValue != null) != negated
                    : actualValue != null && actualValue.equals(nameAndValue.substring(separatorIndex + 1)) != negated;
        };
    }

    private boolean isInState(ClusterView cluster, Member member, State state) {
        return switch (state) {
            case REACHABLE -> member.isLastCheckValid();
            case UNREACHABLE -> !member.isLastCheckValid();
            case PRIMARY -> InstanceDocument.isPrimary(cluster, member);
            case REPLICA -> member.isReplica();
            case REPLICATING -> member.isReplicating();
            case NOT_REPLICATING -> member.isReplica() && !member.isReplicating();
            case WRITABLE ->
                member.instance()
                        .filter(probedInstance -> !probedInstance.isReadOnly())
                        .isPresent();
            case READ_ONLY -> member.instance().filter(Instance::isReadOnly).isPresent();
            case DOWNTIMED -> member.isDowntimedAt(now);
            case IN_MAINTENANCE -> member.annotations().isInMaintenanceAt(now);
            case LAGGING -> hasProblem(member, Problem.REPLICATION_LAG);
            case ERRANT -> hasProblem(member, Problem.ERRANT_GTID);
            case TROUBLED ->
                ClusterDocument.hasProblem(member, settings.thresholds(), now)
                        && !settings.filters().isExcludedFromProblems().test(member.key());
        };
    }

    private boolean hasProblem(Member member, Problem problem) {
        return ServerCondition.of(member, settings.thresholds(), now).problems().contains(problem);
    }

    private static boolean matchesText(FleetLookup.KnownServer knownServer, String text) {
        Predicate<String> contains = value -> value.toLowerCase(Locale.ROOT).contains(text);
        Optional<Instance> instance = knownServer.member().instance();
        Optional<ServerVersion> version = instance.map(Instance::version);
        return contains.test(knownServer.member().key().toString())
                || contains.test(knownServer.cluster().name())
                || contains.test(knownServer.cluster().alias())
                || instance.map(probedInstance -> contains.test(probedInstance.alias())
                                || Long.toString(probedInstance.serverId()).equals(text))
                        .orElse(false)
                || version.map(v -> contains.test(v.text()) || contains.test(v.comment()))
                        .orElse(false);
    }
}
