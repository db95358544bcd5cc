package io.quorate.control.act.jobs.plan.rolling;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import io.quorate.model.jobs.JobRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The parameters of a rolling restart. None of them names a command: the hook comes from the configuration.
 *
 * @param version makes the job an upgrade
 * @param target the new primary; empty to let the promotion rules choose
 * @param takesOverBack whether the old primary becomes the primary again at the end
 * @param warmUp the least uptime of a server before it becomes the primary
 * @param timeout how long a server may take to come back, and again to catch up
 */
public record RollingOptions(
        Optional<TargetVersion> version,
        Optional<InstanceKey> target,
        boolean takesOverBack,
        Duration warmUp,
        Duration timeout) {

    private static final String VERSION = "version";
    private static final String TARGET = "target";
    private static final String BACK = "back";
    private static final String WARM_UP = "warmUpSeconds";
    private static final String TIMEOUT = "timeoutSeconds";

    static final List<String> NAMES = List.of(VERSION, TARGET, BACK, WARM_UP, TIMEOUT);

    private static final long MAX_SECONDS = Duration.ofDays(1).toSeconds();

    /** The request must have no {@link #problems}. */
    public static RollingOptions of(JobRequest request) {
        return new RollingOptions(
                request.parameter(VERSION).flatMap(TargetVersion::parse),
                request.parameter(TARGET).flatMap(InstanceKey::parse),
                request.parameter(BACK).equals(Optional.of("true")),
                Duration.ofSeconds(Long.parseLong(request.parameter(WARM_UP).orElse("60"))),
                Duration.ofSeconds(Long.parseLong(request.parameter(TIMEOUT).orElse("900"))));
    }

    /** Whether the server runs the version that the job asks for. Any version satisfies a plain restart. */
    public boolean isReachedBy(Instance server) {
        return version.map(wanted -> wanted.matches(server.version())).orElse(true);
    }

    static List<String> problems(JobRequest request) {
        List<String> problems = new ArrayList<>();
        Stream.of(
                        check(
                                request,
                                VERSION,
                                text -> TargetVersion.parse(text).isPresent(),
                                "a version such as 8.4 or 8.4.2"),
                        check(request, TARGET, text -> InstanceKey.parse(text).isPresent(), "a server as HOST:PORT"),
                        check(request, BACK, List.of("true", "false")::contains, "true or false"),
                        checkSeconds(request, WARM_UP, 0),
                        checkSeconds(request, TIMEOUT, 1))
                .forEach(verdict -> verdict.objection().ifPresent(problems::add));
        if (request.parameter(TARGET).isPresent() && request.clusterIds().size() > 1) {
            problems.add("a target belongs to one cluster; select only that cluster, or omit the target");
        }
        return problems;
    }

    private static Verdict checkSeconds(JobRequest request, String name, int min) {
        return check(
                request,
                name,
                text -> text.matches("[0-9]{1,9}")
                        && Long.parseLong(text) >= min
                        && Long.parseLong(text) <= MAX_SECONDS,
                "a number of seconds from " + min + " to " + MAX_SECONDS);
    }

    private static Verdict check(JobRequest request, String name, Predicate<String> isValid, String expected) {
        return request.parameter(name)
                .filter(isValid.negate())
                .map(text -> name + " must be " + expected + ", not \"" + text + "\"")
                .map(Verdict::refused)
                .orElseGet(Verdict::allowed);
    }
}
