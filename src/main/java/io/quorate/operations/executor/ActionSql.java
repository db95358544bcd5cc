package io.quorate.operations.executor;

import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.gtid.Gtid;
import io.quorate.mysql.jdbc.Statements;
import io.quorate.operations.plan.ServerAction;
import java.util.Collections;
import java.util.List;

/** The statements of an action, for previews. Values that are known only at run time appear in angle brackets. */
final class ActionSql implements ServerAction.Visitor<List<String>> {

    private final Statements sql;

    ActionSql(Statements sql) {
        this.sql = sql;
    }

    @Override
    public List<String> setDelay(ServerAction.SetDelay action) {
        return List.of(sql.setDelay(action.channel(), action.delay()));
    }

    /** The GTID is read from the server at run time. */
    @Override
    public List<String> skip(ServerAction.SkipTransaction action) {
        return action.byGtid() ? emptyTransaction("<GTID of the failing transaction>") : sql.skipNext(action.channel());
    }

    @Override
    public List<String> configureSemiSync(ServerAction.ConfigureSemiSync action) {
        return sql.configureSemiSync(action.settings());
    }

    @Override
    public List<String> switchEvents(ServerAction.SwitchEvents action) {
        return sql.setEventsEnabled(action.events(), action.isEnabled());
    }

    @Override
    public List<String> injectEmpty(ServerAction.InjectEmpty action) {
        Gtid gtid = action.gtid();
        return emptyTransaction(gtid.toString());
    }

    private static List<String> emptyTransaction(String gtid) {
        return List.of(Statements.setGtidNext(gtid), "BEGIN", "COMMIT", Statements.setGtidNext("AUTOMATIC"));
    }

    @Override
    public List<String> removeErrantGtids(ServerAction.RemoveErrantGtids action) {
        String remainingGtids = "<gtid_executed without " + action.errant().toLine() + ">";
        return List.of(sql.resetBinaryLogs(), Statements.setGtidPurged(remainingGtids));
    }

    @Override
    public List<String> setPurged(ServerAction.SetPurged action) {
        return List.of(Statements.setGtidPurged(action.set().toLine()));
    }

    @Override
    public List<String> flush(ServerAction.FlushBinaryLogs action) {
        return Collections.nCopies(action.times(), Statements.FLUSH_BINARY_LOGS);
    }

    @Override
    public List<String> purge(ServerAction.PurgeBinaryLogs action) {
        return List.of(Statements.purgeBinaryLogs(action.file()));
    }

    @Override
    public List<String> killQuery(ServerAction.KillQuery action) {
        return List.of(Statements.killQuery(action.connectionId()));
    }

    /** The preview shows one placeholder; at run time each client connection gets its own {@code KILL}. */
    @Override
    public List<String> disconnectClients(ServerAction.DisconnectClients action) {
        return List.of("KILL …");
    }

    @Override
    public List<String> setOfflineMode(ServerAction.SetOfflineMode action) {
        return List.of(Statements.setOfflineMode(action.isEnabled()));
    }

    @Override
    public List<String> releaseCommits(ServerAction.ReleaseCommits action) {
        return List.of(ServerAction.ReleaseCommits.STATEMENT);
    }

    /** Shows no statements, because this action sends its statements to the donor, not to the server of the step. */
    @Override
    public List<String> prepareCloneDonor(ServerAction.PrepareCloneDonor action) {
        return List.of();
    }

    @Override
    public List<String> cloneInstance(ServerAction.CloneInstance action) {
        InstanceKey donor = action.donor();
        return List.of(
                Statements.INSTALL_CLONE,
                Statements.allowDonor(donor),
                Statements.cloneFrom(donor, "<topology account>", Secret.of("<hidden>")));
    }

    @Override
    public List<String> setSlavePosFromBinlog(ServerAction.SetSlavePosFromBinlog action) {
        return List.of(Statements.setReplicaPosition("<per domain, the later of gtid_slave_pos and gtid_binlog_pos>"));
    }

    @Override
    public List<String> setSlavePosFromCoordinates(ServerAction.SetSlavePosFromCoordinates action) {
        return List.of(Statements.setReplicaPosition(
                "<BINLOG_GTID_POS of its applied coordinates on " + action.source() + ">"));
    }

    @Override
    public List<String> compareWithSource(ServerAction.CompareWithSource action) {
        return List.of();
    }

    @Override
    public List<String> renewAccount(ServerAction.RenewAccount action) {
        String account = sql.setAccount(action.channel());
        return action.disablesTls() ? List.of(sql.disableTls(action.channel()), account) : List.of(account);
    }
}
