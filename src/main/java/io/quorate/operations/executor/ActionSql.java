package io.quorate.operations.executor;

import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.Gtid;
import io.quorate.mysql.jdbc.Statements;
import io.quorate.operations.plan.ServerAction;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** The statements that an action sends, for people to read; what is known only then stands in angle brackets. */
final class ActionSql implements ServerAction.Cases<List<String>> {

    private final Statements sql;

    ActionSql(Statements sql) {
        this.sql = sql;
    }

    @Override
    public List<String> setDelay(ServerAction.SetDelay action) {
        return List.of(sql.setDelay(action.channel(), action.delay()));
    }

    /** With GTID the id is read from the server when it is done. */
    @Override
    public List<String> skip(ServerAction.SkipTransaction action) {
        return action.byId() ? injected("<the id of the transaction that fails>") : sql.skipNext(action.channel());
    }

    @Override
    public List<String> configureSemiSync(ServerAction.ConfigureSemiSync action) {
        return sql.configureSemiSync(action.settings());
    }

    @Override
    public List<String> switchEvents(ServerAction.SwitchEvents action) {
        return action.isEnabled()
                ? Stream.concat(
                                Stream.of("SET GLOBAL event_scheduler = ON"),
                                Statements.alterEvents(action.events(), "ENABLE").stream())
                        .toList()
                : Statements.alterEvents(action.events(), "DISABLE ON REPLICA");
    }

    @Override
    public List<String> injectEmpty(ServerAction.InjectEmpty action) {
        Gtid gtid = action.gtid();
        return injected(gtid.toString());
    }

    private static List<String> injected(String gtid) {
        return List.of(
                "SET SESSION GTID_NEXT = '" + gtid + "'", "BEGIN", "COMMIT", "SET SESSION GTID_NEXT = 'AUTOMATIC'");
    }

    @Override
    public List<String> forgetErrant(ServerAction.ForgetErrant action) {
        String kept = "<what it has executed then, without " + action.errant().toLine() + ">";
        return List.of(sql.resetBinaryLogs(), "SET GLOBAL gtid_purged = '" + kept + "'");
    }

    @Override
    public List<String> setPurged(ServerAction.SetPurged action) {
        return List.of("SET GLOBAL gtid_purged = '" + action.set().toLine() + "'");
    }

    @Override
    public List<String> flush(ServerAction.FlushBinaryLogs action) {
        return Collections.nCopies(action.times(), "FLUSH BINARY LOGS");
    }

    @Override
    public List<String> purge(ServerAction.PurgeBinaryLogs action) {
        return List.of(sql.purgeBinaryLogs(action.file()));
    }

    @Override
    public List<String> killQuery(ServerAction.KillQuery action) {
        return List.of("KILL QUERY " + action.connectionId());
    }

    /** One for each of them. */
    @Override
    public List<String> disconnectClients(ServerAction.DisconnectClients action) {
        return List.of("KILL …");
    }

    @Override
    public List<String> turnAway(ServerAction.TurnAwayClients action) {
        return List.of("SET GLOBAL offline_mode = " + (action.isWanted() ? 1 : 0));
    }

    @Override
    public List<String> releaseCommits(ServerAction.ReleaseCommits action) {
        return List.of(ServerAction.ReleaseCommits.STATEMENT);
    }

    /** None to the server itself. */
    @Override
    public List<String> askForCopy(ServerAction.AskForCopy action) {
        return List.of();
    }

    @Override
    public List<String> takeCopy(ServerAction.TakeCopy action) {
        InstanceKey donor = action.donor();
        return List.of(
                "INSTALL PLUGIN clone SONAME 'mysql_clone.so'",
                "SET GLOBAL clone_valid_donor_list = '" + donor + "'",
                "CLONE INSTANCE FROM '<own account>'@'" + donor.host() + "':" + donor.port()
                        + " IDENTIFIED BY '<hidden>'");
    }

    @Override
    public List<String> continueFromOwnLog(ServerAction.ContinueFromOwnLog action) {
        return List.of("SET GLOBAL gtid_slave_pos = @@GLOBAL.gtid_binlog_pos");
    }

    @Override
    public List<String> renewAccount(ServerAction.RenewAccount action) {
        return List.of(sql.setAccount(action.channel()));
    }
}
