package io.quorate.mysql.probe;

import io.quorate.model.BinlogStart;
import io.quorate.model.ServerVersion;
import io.quorate.mysql.Question;
import io.quorate.mysql.sql.Row;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The raw answers of one probe.
 *
 * @param answers of the parts; a part that was not asked or failed is missing
 * @param userAnswers of the configured queries; one without an answer is missing
 * @param uptime of the server process
 * @param refusesClients whether it has refused clients of late for want of a connection
 * @param errors of the parts and configured queries that failed, by subject or configuration key
 */
public record ProbeRows(
        ServerVersion version,
        Map<ProbeQuery, List<Row>> answers,
        Map<Question, String> userAnswers,
        Duration uptime,
        boolean refusesClients,
        Optional<BinlogStart> logStart,
        Map<String, String> errors) {

    /** Without errors and without the start of the binary log. */
    public ProbeRows(
            ServerVersion version,
            Map<ProbeQuery, List<Row>> answers,
            Map<Question, String> userAnswers,
            Duration uptime,
            boolean refusesClients) {
        this(version, answers, userAnswers, uptime, refusesClients, Optional.empty(), Map.of());
    }

    Row variables() {
        return rows(ProbeQuery.VARIABLES).stream().findFirst().orElseGet(Row::of);
    }

    List<Row> rows(ProbeQuery part) {
        return answers.getOrDefault(part, List.of());
    }

    boolean answered(ProbeQuery part) {
        return answers.containsKey(part);
    }

    Optional<String> answer(Question question) {
        return Optional.ofNullable(userAnswers.get(question));
    }
}
