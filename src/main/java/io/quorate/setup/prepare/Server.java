package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Privileges;
import io.quorate.model.Secret;
import io.quorate.model.ServerSettings;
import io.quorate.model.ServerVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A server as its administrator sees it.
 *
 * @param probe what a node would see; read before everything else
 * @param origins the option file that has set each variable, as far as the server tells
 * @param canPersist whether the server has {@code SET PERSIST}, and loads those values when it starts
 * @param usesTls whether the administrator's session is encrypted, as a node's would be
 * @param startsReadOnly empty if the server does not tell
 * @param binlogReaders the host of each connected reader of the binary log
 * @param grants the privileges of each existing account that has one of the goal's user names
 * @param loginErrors why a login with the configured password failed, for each such account that this host may use
 */
record Server(
        InstanceKey key,
        Instance probe,
        ServerVersion version,
        ServerSettings settings,
        Map<String, String> origins,
        boolean canPersist,
        boolean usesTls,
        Optional<Boolean> startsReadOnly,
        List<Channel> channels,
        List<String> binlogReaders,
        Map<AccountName, Privileges> grants,
        Map<AccountName, String> loginErrors,
        Set<AccountName> unverifiedAccounts,
        Contents contents) {

    record AccountName(String user, String host) {
        /** As written in a statement. */
        @Override
        public String toString() {
            return SqlText.quoteWithEscapes(user) + "@" + SqlText.quoteWithEscapes(host);
        }
    }

    /** @param isRestartable whether the channel provably has a stored password or certificate */
    record Channel(
            String name,
            InstanceKey source,
            long sourceId,
            String sourceUuid,
            boolean usesGtids,
            boolean isRunning,
            boolean isRestartable) {}

    /**
     * @param userData the first table, routine or event outside the system schemas, except an empty write probe table
     * @param definitions what the system schema holds, by description; read only for an empty server
     * @param loggedChange a logged transaction that does more than manage accounts; read only for an empty server
     */
    record Contents(
            Optional<String> userData,
            Map<String, Definition> definitions,
            boolean hasProbeTable,
            boolean hasGtids,
            Optional<String> loggedChange) {}

    /** @param value may contain a password's hash */
    record Definition(Kind kind, Secret value) {
        enum Kind {
            COMMON,
            /** Depends on the server's version, like the privileges of root. */
            VERSIONED,
            /** The password of an account with which the server's own host maintains the server. */
            LOCAL,
            /** The plan supplies it, so it may differ until the plan is applied. */
            PLANNED
        }
    }

    /** Whether the settings let an application commit. */
    boolean acceptsWrites() {
        return isWritable()
                && settings.settingThatRejectsWrites().isEmpty()
                && !probe.semiSync().hasTooFewReplicas();
    }

    String value(String variable) {
        return settings.value(variable).orElse("");
    }

    /** MariaDB 12 has further values that mean ON. */
    boolean isWritable() {
        return value("read_only").equals("OFF");
    }

    /** Whether applications or replicas may depend on the server. */
    boolean isInUse() {
        return contents.userData().isPresent() || !channels.isEmpty() || replicaCount() > 0;
    }

    /** MySQL 8.4 no longer has {@code have_ssl}. */
    boolean offersTls() {
        return settings.value("have_ssl")
                .map("YES"::equals)
                .orElse(!value("ssl_cert").isEmpty());
    }

    /** The address that replicas use. */
    InstanceKey publicKey() {
        return value("report_host").isEmpty() ? key : new InstanceKey(value("report_host"), key.port());
    }

    Dialect dialect() {
        return Dialect.of(version);
    }

    /** The name under which this version knows a variable of {@link ServerSettings}. */
    String nameOf(String variable) {
        return ServerSettings.nameOn(version, variable);
    }

    int replicaCount() {
        return binlogReaders.size();
    }
}
