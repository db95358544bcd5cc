package io.quorate.config.keys;

import io.quorate.model.Secret;
import java.util.List;

/** Keys for the process itself: listen address, logging, audit and metrics. */
public final class ProcessKeys {

    static final Area AREA = new Area("Process, web, logging, audit");

    public static final Key<Boolean> DEBUG =
            AREA.flag("Debug", false).requiresRestart().doc("Log at level DEBUG.");
    public static final Key<Boolean> ENABLE_SYSLOG = AREA.flag("EnableSyslog", false)
            .requiresRestart()
            .doc("Also send log lines of level INFO and above to the local syslog.");
    public static final Key<String> LISTEN_ADDRESS = AREA.text("ListenAddress", "127.0.0.1:3000")
            .requiresRestart()
            .doc("Listen address of the web UI and API, `[host]:port`. Without a host, the node listens on"
                    + " all addresses. An address other than loopback needs a stated `AuthenticationMethod`.");
    public static final Key<String> LISTEN_SOCKET = AREA.text("ListenSocket")
            .requiresRestart()
            .doc("Unix socket to listen on instead of TCP, without TLS. Members of a Raft cluster need" + " TCP.");
    public static final Key<String> URL_PREFIX = AREA.text("URLPrefix")
            .requiresRestart()
            .doc("Path prefix of the web UI and API behind a shared proxy, such as `/orchestrator`.");
    public static final Key<String> API_DIALECT = AREA.choice("APIDialect", "orchestrator", "orchestrator", "ham4db")
            .from(Origin.QUORATE)
            .doc("Selects the [format of responses](api-v1.md#ham4db) under `/api/`. The default changes to"
                    + " `ham4db` if a configuration file contains a ham4db key, or if the file's name begins with"
                    + " `ham4db`.");
    public static final Key<List<String>> RELOAD_CONFIG_DIRECTORIES = AREA.textList("ReloadConfigDirectories")
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Directories that may contain the file named in `reload-configuration?config=FILE`."
                    + " If unset, the directories of the loaded configuration files are used. If set to `[]`, no"
                    + " file is allowed.");
    public static final Key<String> STATUS_ENDPOINT = AREA.text("StatusEndpoint", "/api/status")
            .requiresRestart()
            .doc("Additional path of the status check; `URLPrefix` is not added. `/api/status` stays" + " available.");
    public static final Key<String> WEB_MESSAGE = AREA.text("WebMessage").doc("Banner text for the web UI.");
    public static final Key<String> REMOVE_TEXT_FROM_HOSTNAME_DISPLAY = AREA.text("RemoveTextFromHostnameDisplay")
            .doc("Text that the web UI omits from host names, such as a common domain.");
    public static final Key<List<String>> PROBLEM_IGNORE_HOSTNAME_FILTERS =
            AREA.hostPatterns("ProblemIgnoreHostnameFilters").doc("Servers that are never listed as problems.");
    public static final Key<String> AUDIT_LOG_FILE = AREA.text("AuditLogFile")
            .requiresRestart()
            .doc("File to which each audit record is appended, as tab-separated fields.");
    public static final Key<Boolean> AUDIT_TO_SYSLOG = AREA.flag("AuditToSyslog", false)
            .requiresRestart()
            .doc("Send audit records to the local syslog, through the program `logger`.");
    public static final Key<Boolean> AUDIT_TO_BACKEND_DB = AREA.flag("AuditToBackendDB", true)
            .requiresRestart()
            .doc("Store audit records in the replicated state, for the audit API. Off by default in"
                    + " orchestrator.");
    public static final Key<Integer> AUDIT_PURGE_DAYS = AREA.nonNegativeInteger("AuditPurgeDays", 7)
            .doc("Age at which audit records, failure detections and finished recoveries are deleted.");
    public static final Key<String> GRAPHITE_ADDR = AREA.text("GraphiteAddr")
            .requiresRestart()
            .doc("`host:port` of a Graphite plaintext listener; empty = off.");
    public static final Key<String> GRAPHITE_PATH = AREA.text("GraphitePath")
            .requiresRestart()
            .doc("Prefix of Graphite metric names; `{hostname}` expands to this node's name.");
    public static final Key<Boolean> GRAPHITE_CONVERT_HOSTNAME_DOTS_TO_UNDERSCORES = AREA.flag(
                    "GraphiteConvertHostnameDotsToUnderscores", true)
            .requiresRestart()
            .doc("Replace dots in `{hostname}` with `_`, so that it stays one path element.");
    public static final Key<Integer> GRAPHITE_POLL_SECONDS = AREA.integer("GraphitePollSeconds", 60)
            .requiresRestart()
            .doc("Interval of the Graphite export; 0 or less = off. orchestrator always uses 60 seconds.");
    public static final Key<String> PREPEND_MESSAGES_WITH_ORC_IDENTITY = AREA.choice(
                    "PrependMessagesWithOrcIdentity", "", "", "none", "FQDN", "hostname", "custom")
            .fallbackForInvalidValue("none")
            .from(Origin.PERCONA)
            .requiresRestart()
            .doc("Prefix each API message with the node's name. The value selects which form of the name is"
                    + " used.");
    public static final Key<String> CUSTOM_ORC_IDENTITY = AREA.text("CustomOrcIdentity")
            .from(Origin.PERCONA)
            .requiresRestart()
            .doc("The name used when `PrependMessagesWithOrcIdentity` is `custom`.");
    public static final Key<Boolean> PROMETHEUS_ENABLED = AREA.flag("PrometheusEnabled", true)
            .from(Origin.PROXYSQL)
            .requiresRestart()
            .doc("Serve Prometheus metrics at `/metrics`.");
    public static final Key<Boolean> PROMETHEUS_PER_SERVER = AREA.flag("PrometheusPerServer", false)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Add up to four time series per monitored server to `/metrics`.");
    public static final Key<String> JMX_LISTEN_ADDRESS = AREA.text("JmxListenAddress")
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc(
                    "`host:port` for remote JMX; empty = off. Needs `JmxUser` and `JmxPassword`. An address other than loopback also needs a stated `UseSSL`.");
    public static final Key<String> JMX_USER =
            AREA.text("JmxUser").from(Origin.QUORATE).requiresRestart().doc("User name for remote JMX.");
    public static final Key<Secret> JMX_PASSWORD =
            AREA.secret("JmxPassword").from(Origin.QUORATE).requiresRestart().doc("Password for remote JMX.");
    public static final Key<Boolean> JMX_READ_ONLY = AREA.flag("JmxReadOnly", false)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Refuse operations over remote JMX.");

    private ProcessKeys() {}
}
