package io.quorate.control.diagnose.analysis;

import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.WallTime;
import io.quorate.model.WriteCheckResult;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Consecutive write probes that a reachable server did not commit, and what its binary log did meanwhile.
 *
 * @param since the start of the first probe
 * @param proofs how many of the latest probes in a row have proved a storage fault
 * @param provenSince the start of the first of those probes
 * @param stalledSince the start of the first of the latest probes in a row that have found the storage stalled
 * @param standstill the first reading that showed the binary log's current position
 */
record WriteFailures(
        Instant since,
        int attempts,
        int proofs,
        Instant provenSince,
        WriteCheckResult latest,
        Optional<Instant> stalledSince,
        Optional<Reading> standstill) {

    record Reading(Instance server, Instant at) {
        boolean hasSamePositionAs(Reading other) {
            return server.binaryLog()
                            .coordinates()
                            .equals(other.server.binaryLog().coordinates())
                    && server.executedGtids().equals(other.server.executedGtids());
        }
    }

    static WriteFailures first(WriteCheckResult check) {
        return new WriteFailures(
                check.startedAt(),
                1,
                check.provesStorageFault() ? 1 : 0,
                check.startedAt(),
                check,
                stallStart(check),
                Optional.empty());
    }

    private static Optional<Instant> stallStart(WriteCheckResult check) {
        return check.result() == WriteCheckResult.Result.STALLED ? Optional.of(check.startedAt()) : Optional.empty();
    }

    /** A probe that could not run is remembered, but starts no series. */
    WriteFailures plus(WriteCheckResult check) {
        if (!check.isFailure() || !latest.isFailure()) {
            return check.result() == latest.result() && check.message().equals(latest.message()) ? this : first(check);
        }
        return new WriteFailures(
                since,
                attempts + 1,
                check.provesStorageFault() ? proofs + 1 : 0,
                proofs > 0 ? provenSince : check.startedAt(),
                check,
                stallStart(check).map(stalledSince::orElse),
                standstill);
    }

    WriteFailures updatedWith(Member member) {
        return !latest.isFailure() || standstillOf(member).isPresent()
                ? this
                : new WriteFailures(since, attempts, proofs, provenSince, latest, stalledSince, readingOf(member));
    }

    /** For how long probes have shown the same position. An unreadable position counts as one position. */
    Duration standstillDuration(Member member) {
        return standstillOf(member).orElse(Duration.ZERO);
    }

    private Optional<Duration> standstillOf(Member member) {
        return standstill.flatMap(first -> readingOf(member)
                .filter(first::hasSamePositionAs)
                .map(last -> Duration.between(first.at(), last.at())));
    }

    private static Optional<Reading> readingOf(Member member) {
        return member.instance()
                .flatMap(server -> member.observation().lastSeen().map(at -> new Reading(server, at)));
    }

    Evidence evidence() {
        return new Evidence(
                latest.key(),
                latest.startedAt(),
                "has committed none of the last " + attempts + " writes since " + WallTime.text(since) + ": "
                        + latest.message());
    }
}
