package io.quorate.service.catalog;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.observe.readmodel.HostMatch;
import io.quorate.model.InstanceKey;
import io.quorate.service.Failures;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.OperationDocument;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One entry of the {@link OperationCatalog}.
 *
 * @param name the name in API v2
 * @param serverRoles the API v2 names of the operation's server arguments, such as {@code replica} and
 *     {@code below}. The first is the server to operate on. The second, if any, is the target; a trailing question
 *     mark makes the target optional
 * @param hostMatchByOptions see {@link #hostMatch}
 */
public record OperationKind(
        String name,
        List<String> serverRoles,
        String summary,
        Function<Arguments, Operation> factory,
        List<OperationOption<?>> options,
        List<Command> commands,
        Function<Map<String, String>, HostMatch> hostMatchByOptions) {

    /** The resolved servers and the options of one request. */
    public record Arguments(InstanceKey key, Optional<InstanceKey> optionalTarget, Map<String, String> options) {
        InstanceKey target() {
            return optionalTarget.orElseThrow();
        }

        <T> T get(OperationOption<T> option) {
            return option.read(options);
        }
    }

    /** What an API v1 command returns in the {@code Details} field of its response. */
    public enum Result {
        /** The server that was operated on. */
        INSTANCE,
        /** The replicas that were moved. */
        MOVED,
        /** The key of the new source. */
        NEW_SOURCE,
        /** The key of the promoted replica. */
        PROMOTED,
        /** The replication delay in seconds. */
        DELAY
    }

    /**
     * An API v1 command.
     *
     * @param names the command's synonyms. A name that contains a slash has no target server in its route; the text
     *     after the slash, if any, lists the route's path parameters.
     * @param message the format of the response message; its arguments are the instance, the target and the number of
     *     moved replicas
     * @param impliedOptions the options that the name implies
     */
    public record Command(List<String> names, Result result, String message, Map<String, String> impliedOptions) {}

    /** @param signature the name and the roles, separated by spaces */
    static OperationKind kind(
            String signature, String summary, Function<Arguments, Operation> factory, OperationOption<?>... options) {
        List<String> words = List.of(signature.split(" "));
        return new OperationKind(
                words.get(0),
                words.subList(1, words.size()),
                summary,
                factory,
                List.of(options),
                List.of(),
                _ -> HostMatch.WITHOUT_DOMAIN);
    }

    /** Marks an operation that destroys data, so that it takes only exact host names. */
    OperationKind destructive() {
        return withHostMatch(givenOptions -> HostMatch.EXACT);
    }

    OperationKind destructiveIf(List<OperationOption<Boolean>> flags) {
        return withHostMatch(givenOptions ->
                flags.stream().anyMatch(flag -> flag.read(givenOptions)) ? HostMatch.EXACT : HostMatch.WITHOUT_DOMAIN);
    }

    private OperationKind withHostMatch(Function<Map<String, String>, HostMatch> match) {
        return new OperationKind(name, serverRoles, summary, factory, options, commands, match);
    }

    /** How a request with these options must name each of its servers and clusters. */
    public HostMatch hostMatch(Map<String, String> givenOptions) {
        return hostMatchByOptions.apply(givenOptions);
    }

    OperationKind withV1Command(String names, String message) {
        return withV1Command(names, message, Map.of());
    }

    OperationKind withV1Command(String names, String message, Map<String, String> impliedOptions) {
        return withCommand(new Command(List.of(names.split(" ")), Result.INSTANCE, message, impliedOptions));
    }

    OperationKind withV1Command(String names, Result result, String message) {
        return withCommand(new Command(List.of(names.split(" ")), result, message, Map.of()));
    }

    private OperationKind withCommand(Command command) {
        List<Command> allCommands =
                Stream.concat(commands.stream(), Stream.of(command)).toList();
        return new OperationKind(name, serverRoles, summary, factory, options, allCommands, hostMatchByOptions);
    }

    public Optional<String> targetRole() {
        return serverRoles.stream().skip(1).findFirst().map(role -> role.replace("?", ""));
    }

    public boolean needsTarget() {
        return serverRoles.size() > 1 && !serverRoles.get(1).endsWith("?");
    }

    public OperationDocument document() {
        List<OperationDocument.Option> optionDocuments = options.stream()
                .map(option -> new OperationDocument.Option(
                        option.name(), option.kind(), option.defaultValue().isEmpty()))
                .toList();
        return new OperationDocument(name, summary, serverRoles.get(0), targetRole(), needsTarget(), optionDocuments);
    }

    /** Refuses unknown, missing and malformed options. */
    public Operation createOperation(
            InstanceKey instance, Optional<InstanceKey> target, Map<String, String> givenOptions) {
        List<String> knownOptions = options.stream().map(OperationOption::name).toList();
        List<String> unknownOptions = givenOptions.keySet().stream()
                .filter(key -> !knownOptions.contains(key))
                .sorted()
                .toList();
        if (!unknownOptions.isEmpty()) {
            throw Rejected.invalidField(
                    "options", "has unknown entries " + unknownOptions + "; " + name + " accepts " + knownOptions);
        }
        if (needsTarget() && target.isEmpty()) {
            throw Rejected.invalidField(
                    "target", "is missing; " + name + " needs a server for the role '" + serverRoles.get(1) + "'");
        }
        try {
            return factory.apply(new Arguments(instance, target, givenOptions));
        } catch (IllegalArgumentException e) {
            throw Rejected.invalidField("options", "is invalid for " + name + ": " + Failures.messageOf(e));
        }
    }
}
