package io.quorate.mysql.probe;

import io.quorate.model.InstanceKey;
import io.quorate.model.ServerVersion;
import io.quorate.mysql.Question;
import io.quorate.mysql.Settings;
import io.quorate.mysql.connection.AdminInterface;
import io.quorate.mysql.dialect.Dialect;
import io.quorate.mysql.sql.Failures;
import io.quorate.mysql.sql.Row;
import io.quorate.mysql.sql.Session;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks one server all that a probe needs, and remembers what it learned on the way: which variables the server has,
 * which form of a statement it knows, which parts it refuses.
 *
 * <p>Two round trips when all goes well: our own statements, then the configured queries, if any. If a statement fails
 * the server drops the rest of its batch; then each is sent on its own, once, so that one refusal empties nothing else.
 * {@link FailedParts} decides when the failed statement is sent again. Used by one thread at a time.
 */
public final class ProbeScript {

    private static final Logger LOG = LoggerFactory.getLogger(ProbeScript.class);

    /** Connections that may be left waiting for a statement that a probe cannot do without. */
    private static final int MAX_BLOCKED = 3;

    /** Shorter than for other seldom parts, so that a readiness warning soon follows an operator's change. */
    private static final Duration PERSISTED_PERIOD = Duration.ofSeconds(15);

    private final InstanceKey key;
    private Settings.Probing settings;
    private UserQueries userQueries;
    private final Map<ProbeQuery, Integer> chosenForms = new EnumMap<>(ProbeQuery.class);
    private final FailedParts failed = new FailedParts();
    private final Map<ProbeQuery, List<Row>> seldomAnswers = new EnumMap<>(ProbeQuery.class);
    private final BinlogStartReader logStart = new BinlogStartReader();
    private final ServerUptime uptime;
    private @Nullable ServerProfile profile;
    private Map<ProbeQuery, List<String>> forms = Map.of();
    private long seldomAskedAt;
    private long persistedReadAt;
    private int channelAccounts;
    private boolean isTold;
    private boolean hasBacklog;
    private boolean isReplica;
    private volatile boolean hasRoles;
    private boolean refusesClients;
    private OptionalLong refusals = OptionalLong.empty();

    /** @param key for messages */
    public ProbeScript(InstanceKey key, Settings.Probing settings) {
        this(key, settings, new ServerUptime(key, new HashMap<>()));
    }

    public ProbeScript(InstanceKey key, Settings.Probing settings, ServerUptime uptime) {
        this.key = key;
        this.uptime = uptime;
        this.settings = settings;
        this.userQueries = new UserQueries(key, settings.queries());
    }

    /** Applies reloaded settings from the next run on. */
    public void configure(Settings.Probing reloaded) {
        if (!reloaded.queries().equals(settings.queries())) {
            userQueries = new UserQueries(key, reloaded.queries());
        }
        if (reloaded.skipMaxScaleCheck() != settings.skipMaxScaleCheck()) {
            forget();
        }
        settings = reloaded;
    }

    /** Forgets what belonged to the former connection: the server behind the address may be another version now. */
    public void forget() {
        profile = null;
        chosenForms.clear();
        failed.clear();
        seldomAnswers.clear();
        logStart.forget();
        uptime.connectionEnded();
    }

    /** Learns the version and what the server has, if not known yet; one round trip. */
    public ServerProfile introduce(Session session) throws SQLException {
        ServerProfile known = profile;
        if (known != null) {
            return known;
        }
        ServerProfile learned = settings.skipMaxScaleCheck() ? learn(session) : learnOrBinlogServer(session);
        adopt(learned);
        isTold = true;
        return learned;
    }

    /** Learns it anew: plugins bring variables while the server runs. */
    public ServerProfile introduceAgain(Session session) throws SQLException {
        ServerProfile learned = learn(session);
        adopt(learned);
        return learned;
    }

    private static ServerProfile learn(Session session) throws SQLException {
        List<List<Row>> answers = session.askAll(List.of(
                "SELECT @@global.version AS version, @@global.version_comment AS version_comment",
                Variables.namesStatement()));
        Row version = answers.get(0).get(0);
        return ServerProfile.of(
                ServerVersion.parse(version.textOrEmpty("version"), version.textOrEmpty("version_comment")),
                answers.get(1));
    }

    /** MaxScale's binlog router answers few statements; which one it is stands in a variable of its own. */
    private static ServerProfile learnOrBinlogServer(Session session) throws SQLException {
        for (Row row : session.ask("SHOW VARIABLES LIKE 'maxscale%'")) {
            if (row.textOrEmpty("variable_name").equalsIgnoreCase("maxscale_version")) {
                ServerVersion version = ServerVersion.parse(row.textOrEmpty("value") + "-maxscale", "");
                return new ServerProfile(version, Set.of("server_id", "server_uuid"), false, Optional.empty());
            }
        }
        return learn(session);
    }

    private void adopt(ServerProfile learned) {
        profile = learned;
        forms = learned.statements(Dialect.of(learned.version()));
    }

    /** Whether the server had told its variables when the last run ended, be it in failure. */
    public boolean isTold() {
        return isTold;
    }

    /** Whether the last probe saw a role granted to the account. */
    public boolean hasRoles() {
        return hasRoles;
    }

    /** A probe's answers. */
    public ProbeRows run(Session session) throws SQLException {
        isTold = false;
        List<String> blocked = blocked(session);
        ServerProfile current = introduce(session);
        boolean asksSeldom = seldomAnswers.isEmpty() || isOver(seldomAskedAt);
        List<ProbeQuery> parts = new ArrayList<>();
        for (ProbeQuery part : ProbeQuery.values()) {
            boolean isDue = part == ProbeQuery.WAITING_APPLIERS ? hasBacklog : asksSeldom || !part.isSeldom();
            isDue |= part == ProbeQuery.GRANTS && isReplica;
            isDue |= part == ProbeQuery.PERSISTED && System.nanoTime() - persistedReadAt > PERSISTED_PERIOD.toNanos();
            isDue |= part.isSeldom() && failed.contains(part);
            if (!forms.containsKey(part) || !isDue || (part == ProbeQuery.HELD_LOCKS && !isReplica)) {
                failed.remove(part);
            } else if (!failed.isPaused(part)) {
                parts.add(part);
            }
        }
        // A rotation that waits for semi-sync holds the binary log's mutex; the other parts show that wait.
        boolean isBinlogBlocked =
                parts.removeIf(part -> part == ProbeQuery.BINLOG_POSITION && blocked.contains(form(part)));
        requireUnblocked(parts.stream().map(this::form).toList(), blocked);
        Map<ProbeQuery, List<Row>> answers = ask(session, parts);
        isTold = true;
        if (isBinlogBlocked
                && SemiSyncReader.read(Row.of(), answers.getOrDefault(ProbeQuery.SEMI_SYNC_STATUS, List.of()), 0)
                                .waitingCommits()
                        == 0) {
            throw Failures.blocked(form(ProbeQuery.BINLOG_POSITION)
                    + " is blocked, and not by semi-sync; check the disk and the process list");
        }
        if (haveAccountsChanged(answers) && !parts.contains(ProbeQuery.CREDENTIALS)) {
            answers.putAll(askNow(session, ProbeQuery.CREDENTIALS, blocked));
        }
        if (asksSeldom) {
            seldomAskedAt = System.nanoTime();
        }
        keepSeldom(current, answers);
        seldomAnswers.forEach(answers::putIfAbsent);
        hasRoles = answers.getOrDefault(ProbeQuery.GRANTS, List.of()).stream()
                .flatMap(row -> row.first().stream())
                .anyMatch(grant -> grant.startsWith("GRANT ") && !grant.contains(" ON "));
        isReplica = !answers.getOrDefault(ProbeQuery.CHANNELS, List.of()).isEmpty();
        hasBacklog =
                answers.getOrDefault(ProbeQuery.CHANNELS, List.of()).stream().anyMatch(ProbeScript::hasBacklog);
        if (hasBacklog && !parts.contains(ProbeQuery.WAITING_APPLIERS)) {
            // Otherwise readiness could name a locked replica until the next probe.
            answers.putAll(askNow(session, ProbeQuery.WAITING_APPLIERS, blocked));
        }
        Map<Question, String> userAnswers = userQueries.ask(session, blocked);
        return new ProbeRows(
                current.version(),
                answers,
                userAnswers,
                uptime.current(),
                refusesClients || session.isThroughBackDoor(),
                logStart.read(session, current.version(), answers, blocked),
                errors(isBinlogBlocked));
    }

    private Map<String, String> errors(boolean isBinlogBlocked) {
        Map<String, String> errors = new TreeMap<>();
        failed.describe(errors);
        userQueries
                .errors()
                .forEach((question, error) -> errors.put(question.key().name(), error));
        if (isBinlogBlocked) {
            errors.put(ProbeQuery.BINLOG_POSITION.subject(), "the statement waits for a semi-sync acknowledgement");
        }
        return errors;
    }

    /** Whether a channel got another source or account, or was restarted, so that the stored accounts may have changed. */
    private boolean haveAccountsChanged(Map<ProbeQuery, List<Row>> answers) {
        int before = channelAccounts;
        channelAccounts = 0;
        for (Row channel : answers.getOrDefault(ProbeQuery.CHANNELS, List.of())) {
            channelAccounts += Objects.hash(
                    channel.textOrEmpty("source_host", "master_host"),
                    channel.textOrEmpty("source_port", "master_port"),
                    channel.textOrEmpty("source_user", "master_user"),
                    channel.isYes("replica_io_running", "slave_io_running"));
        }
        return channelAccounts != before;
    }

    /** Asks for a part that this probe's other answers have made necessary. */
    private Map<ProbeQuery, List<Row>> askNow(Session session, ProbeQuery part, List<String> blocked)
            throws SQLException {
        return forms.containsKey(part) && !failed.isPaused(part) && !blocked.contains(form(part))
                ? ask(session, List.of(part))
                : Map.of();
    }

    private List<String> blocked(Session session) throws SQLException {
        List<String> blocked = session.blockedStatements();
        requireUnblocked(List.of(Variables.namesStatement()), blocked);
        return blocked;
    }

    private void requireUnblocked(List<String> statements, List<String> blocked) throws SQLException {
        for (String statement : statements) {
            if (Collections.frequency(blocked, statement) >= MAX_BLOCKED) {
                isTold = true;
                throw Failures.blocked(MAX_BLOCKED
                        + " earlier connections are still waiting for this statement; check the process list: "
                        + statement.substring(0, Math.min(60, statement.length())));
            }
        }
    }

    /** Whether something was received and is not executed yet. */
    private static boolean hasBacklog(Row channel) {
        return channel.numberOrZero("read_source_log_pos", "read_master_log_pos")
                        != channel.numberOrZero("exec_source_log_pos", "exec_master_log_pos")
                || !channel.textOrEmpty("source_log_file", "master_log_file")
                        .equals(channel.textOrEmpty("relay_source_log_file", "relay_master_log_file"));
    }

    /** Where the server takes administrators when it takes nobody else, as far as it was asked. */
    public Optional<AdminInterface> backDoor() {
        ServerProfile known = profile;
        return known == null ? Optional.empty() : known.backDoor();
    }

    /** The channels and the executed set alone; one round trip once introduced. */
    public Map<ProbeQuery, List<Row>> readStatus(Session session) throws SQLException {
        List<String> blocked = blocked(session);
        introduce(session);
        requireUnblocked(List.of(form(ProbeQuery.VARIABLES), form(ProbeQuery.CHANNELS)), blocked);
        return ask(session, List.of(ProbeQuery.VARIABLES, ProbeQuery.CHANNELS));
    }

    private Map<ProbeQuery, List<Row>> ask(Session session, List<ProbeQuery> parts) throws SQLException {
        Map<ProbeQuery, List<Row>> answers = new EnumMap<>(ProbeQuery.class);
        List<ProbeQuery> batch = new ArrayList<>();
        List<ProbeQuery> alone = new ArrayList<>();
        parts.forEach(part -> (failed.contains(part) ? alone : batch).add(part));
        try {
            List<List<Row>> all = batch.isEmpty()
                    ? List.of()
                    : session.askAll(batch.stream().map(this::form).toList());
            for (int i = 0; i < batch.size(); i++) {
                answers.put(batch.get(i), all.get(i));
            }
        } catch (SQLException e) {
            if (!Failures.leavesLineUsable(e)) {
                throw e;
            }
            alone.addAll(batch);
        }
        askOneByOne(session, alone, answers);
        return answers;
    }

    /** Required parts first, so that an error that affects all statements marks no optional part as refused. */
    private void askOneByOne(Session session, List<ProbeQuery> parts, Map<ProbeQuery, List<Row>> answers)
            throws SQLException {
        List<ProbeQuery> ordered = new ArrayList<>(parts);
        ordered.sort(Comparator.comparing(ProbeQuery::isRequired).reversed());
        for (ProbeQuery part : ordered) {
            try {
                answers.put(part, askInAnyForm(session, part));
                failed.remove(part);
                isTold = true;
            } catch (SQLException e) {
                if (part.isRequired() || !Failures.leavesLineUsable(e)) {
                    throw e;
                }
                if (failed.add(part, e)) {
                    LOG.warn("[{}] failed to report [{}]; the value stays unknown: [{}]", key, part, e.getMessage());
                }
            }
        }
    }

    private List<Row> askInAnyForm(Session session, ProbeQuery part) throws SQLException {
        try {
            return session.ask(form(part));
        } catch (SQLException e) {
            if (!Failures.isUnknownToServer(e)) {
                throw e;
            }
            if (part == ProbeQuery.VARIABLES) {
                adopt(learn(session));
            } else if (chosenForms.merge(part, 1, Integer::sum)
                    >= forms.getOrDefault(part, List.of()).size()) {
                chosenForms.remove(part);
                throw e;
            }
            return session.ask(form(part));
        }
    }

    private String form(ProbeQuery part) {
        return forms.getOrDefault(part, List.of()).get(chosenForms.getOrDefault(part, 0));
    }

    private static boolean isOver(long since) {
        return System.nanoTime() - since > ServerProfile.seldom().toNanos();
    }

    private void keepSeldom(ServerProfile current, Map<ProbeQuery, List<Row>> answers) {
        answers.forEach((part, rows) -> {
            if (part.isSeldom()) {
                seldomAnswers.put(part, part == ProbeQuery.VARIABLE_NAMES ? List.of() : rows);
            }
        });
        if (answers.containsKey(ProbeQuery.PERSISTED)) {
            persistedReadAt = System.nanoTime();
        }
        answers.getOrDefault(ProbeQuery.UPTIME, List.of()).forEach(row -> uptime.reported(row.numberOrZero("value")));
        countRefusals(answers.getOrDefault(ProbeQuery.REFUSALS, List.of()));
        List<Row> names = answers.get(ProbeQuery.VARIABLE_NAMES);
        if (names != null && !ServerProfile.of(current.version(), names).equals(current)) {
            adopt(ServerProfile.of(current.version(), names));
        }
    }

    /** The counter begins anew when the server does. */
    private void countRefusals(List<Row> rows) {
        if (!rows.isEmpty()) {
            long now = rows.get(0).numberOrZero("value");
            refusesClients = refusals.isPresent() && now > refusals.getAsLong();
            refusals = OptionalLong.of(now);
        }
    }
}
