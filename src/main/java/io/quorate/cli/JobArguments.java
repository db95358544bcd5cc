package io.quorate.cli;

import io.quorate.client.JobRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Turns the command line of a command that starts a job into a request. */
record JobArguments(Command command, CommandArguments arguments) {

    private static final List<Option> START_OPTIONS = List.of(
            Option.TAG,
            Option.CLUSTERS,
            Option.AT,
            Option.WINDOW,
            Option.CONCURRENCY,
            Option.SKIP_BLOCKED,
            Option.REASON,
            Option.YES,
            Option.DETACH,
            Option.FOLLOW);

    /** The options that only the commands for jobs have. */
    private static final Set<Option> JOB_OPTIONS = EnumSet.range(Option.AT, Option.ACCEPT_WARNINGS);

    /** {@code takeover} starts a job only with {@code --at}; otherwise it runs within its request. */
    static boolean startsJob(Command command, CommandArguments arguments) {
        return command.kind() == Command.Kind.JOB || (command.name().equals("takeover") && arguments.has(Option.AT));
    }

    /** The options that a command takes for its job, in the order of the help. */
    static List<Option> optionsOf(Command command) {
        return switch (command.name()) {
            case "takeover" -> START_OPTIONS;
            case "rejoin-all" -> startOptionsAfter(Option.DISCARD_ERRANT);
            case "drill" -> startOptionsAfter(Option.DESTINATION);
            case "evacuate" -> startOptionsAfter(Option.HOST, Option.DATA_CENTER, Option.BACK);
            case "rolling-restart" ->
                startOptionsAfter(Option.DESTINATION, Option.BACK, Option.WARM_UP, Option.RESTART_TIMEOUT);
            case "rolling-upgrade" ->
                startOptionsAfter(
                        Option.TO_VERSION, Option.DESTINATION, Option.BACK, Option.WARM_UP, Option.RESTART_TIMEOUT);
            case "job" -> List.of(Option.FOLLOW);
            case "resume-job" -> List.of(Option.ACCEPT_WARNINGS, Option.DETACH);
            case "cancel-job" -> List.of(Option.DETACH);
            default -> List.of();
        };
    }

    private static List<Option> startOptionsAfter(Option... ownOptions) {
        return Stream.concat(Stream.of(ownOptions), START_OPTIONS.stream()).toList();
    }

    /** An option must not be ignored: a command that ignored {@code --at} would run at once. */
    static void requireSupportedOptions(Command command, CommandArguments arguments) {
        boolean isPlainTakeover = command.name().equals("takeover") && !arguments.has(Option.AT);
        if (isPlainTakeover && (arguments.has(Option.TAG) || arguments.has(Option.CLUSTERS))) {
            throw new UsageError("A takeover of several clusters needs --at TIME or --at now; nothing was done");
        }
        for (Option option : JOB_OPTIONS) {
            if (!arguments.has(option)) {
                continue;
            }
            String name = "--" + option.longName();
            if (!optionsOf(command).contains(option)) {
                throw new UsageError(command.name() + " does not support " + name + "; nothing was done");
            }
            if (isPlainTakeover) {
                throw new UsageError("takeover " + name + " needs --at TIME or --at now; nothing was done");
            }
            if (!option.takesValue() && arguments.get(option).isPresent()) {
                throw new UsageError(name + " takes no value; nothing was done");
            }
        }
    }

    JobRequest request() {
        if (arguments.has(Option.PATTERN)) {
            throw new UsageError(command.name() + " does not support --pattern; select clusters with a pattern such as"
                    + " 'shop-*' or 'alias~=REGEX' in place of a cluster");
        }
        JobRequest request = requestOfKind();
        List<String> clusters = clusters();
        if (clusters.isEmpty() && !arguments.has(Option.TAG) && !command.name().equals("evacuate")) {
            throw new UsageError(command.name() + " needs a cluster, an alias pattern such as 'shop-*', or --tag");
        }
        request = clusters.isEmpty() ? request : request.on(clusters.toArray(String[]::new));
        request = value(Option.TAG).map(request::tagged).orElse(request);
        request = value(Option.DESTINATION)
                .map(arguments::parseServer)
                .map(request::to)
                .orElse(request);
        request = value(Option.AT)
                .filter(time -> !time.equals("now"))
                .map(request::at)
                .orElse(request);
        request = length(Option.WINDOW).map(request::within).orElse(request);
        request = concurrency().map(request::withConcurrency).orElse(request);
        request = value(Option.REASON).map(request::withReason).orElse(request);
        return arguments.has(Option.SKIP_BLOCKED) ? request.skippingBlockedClusters() : request;
    }

    private JobRequest requestOfKind() {
        return switch (command.name()) {
            case "takeover" -> JobRequest.takeover();
            case "drill" -> JobRequest.drill();
            case "rejoin-all" ->
                arguments.isSet(Option.DISCARD_ERRANT)
                        ? JobRequest.rejoinAll().with("discardErrant", "true")
                        : JobRequest.rejoinAll();
            case "evacuate" -> evacuation();
            case "rolling-restart" -> withRestartOptions(JobRequest.rollingRestart());
            case "rolling-upgrade" ->
                withRestartOptions(JobRequest.rollingUpgrade(value(Option.TO_VERSION)
                        .orElseThrow(() -> new UsageError("rolling-upgrade needs --to-version, such as 8.4"))));
            default -> throw new IllegalStateException(command.name() + " starts no job");
        };
    }

    private JobRequest withRestartOptions(JobRequest base) {
        JobRequest request = arguments.has(Option.BACK) ? base.with("back", "true") : base;
        request = withSeconds(request, "warmUpSeconds", Option.WARM_UP);
        return withSeconds(request, "timeoutSeconds", Option.RESTART_TIMEOUT);
    }

    private JobRequest withSeconds(JobRequest request, String parameter, Option option) {
        return length(option)
                .map(length -> request.with(parameter, Long.toString(length.toSeconds())))
                .orElse(request);
    }

    private JobRequest evacuation() {
        if (Stream.of(Option.HOST, Option.DATA_CENTER, Option.BACK)
                        .filter(arguments::has)
                        .count()
                != 1) {
            throw new UsageError("evacuate needs exactly one of --host HOST, --data-center NAME and --back JOB");
        }
        if (movesBack()) {
            return JobRequest.evacuateBack(jobId(arguments.remainingArguments().stream()
                    .findFirst()
                    .orElseThrow(() -> new UsageError("evacuate --back needs the ID of the evacuation; see: jobs"))));
        }
        return value(Option.HOST)
                .map(JobRequest::evacuateHost)
                .orElseGet(() ->
                        JobRequest.evacuateDataCenter(value(Option.DATA_CENTER).orElseThrow()));
    }

    private boolean movesBack() {
        return command.name().equals("evacuate") && arguments.has(Option.BACK);
    }

    static long jobId(String text) {
        if (!text.matches("\\d{1,18}")) {
            throw new UsageError("'" + text + "' is not the ID of a job; the command jobs lists the IDs");
        }
        return Long.parseLong(text);
    }

    /** The environment's default server selects no cluster, because a job must name what it changes. */
    private List<String> clusters() {
        List<String> clusters = new ArrayList<>();
        arguments.namedCluster().ifPresent(clusters::add);
        arguments.remainingArguments().stream().skip(movesBack() ? 1 : 0).forEach(clusters::add);
        value(Option.CLUSTERS).ifPresent(list -> clusters.addAll(Arrays.asList(list.split(",", -1))));
        if (clusters.contains("")
                || (arguments.has(Option.ALIAS) && arguments.get(Option.ALIAS).isEmpty())) {
            throw new UsageError("A cluster's name is empty; nothing was done");
        }
        return clusters;
    }

    /** An empty value is an error, because an unset shell variable must not change what a job does. */
    private Optional<String> value(Option option) {
        if (arguments.has(option) && arguments.get(option).isEmpty()) {
            throw new UsageError("--" + option.longName() + " is empty; expected " + option.valuePlaceholder());
        }
        return arguments.get(option);
    }

    private Optional<Duration> length(Option option) {
        return value(option)
                .map(text -> text.matches("0[smh]?")
                        ? Duration.ZERO
                        : TimeArguments.length(text)
                                .orElseThrow(() -> new UsageError("--" + option.longName() + " " + text
                                        + ": expected a length such as 30s, 10m or 2h")));
    }

    private Optional<Integer> concurrency() {
        return value(Option.CONCURRENCY).map(text -> {
            if (!text.matches("[1-9]\\d{0,8}")) {
                throw new UsageError("--concurrency " + text + ": expected a positive number");
            }
            return Integer.valueOf(text);
        });
    }
}
