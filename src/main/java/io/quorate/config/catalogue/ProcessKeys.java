package io.quorate.config.catalogue;

import static io.quorate.config.catalogue.Draft.count;
import static io.quorate.config.catalogue.Draft.flag;
import static io.quorate.config.catalogue.Draft.hostPatterns;
import static io.quorate.config.catalogue.Draft.integer;
import static io.quorate.config.catalogue.Draft.text;
import static io.quorate.config.catalogue.Draft.word;

import java.util.List;

/** The process itself: where it listens, what it logs, what it audits, where its figures go. */
final class ProcessKeys {

    static final List<Key> KEYS = List.of(
            flag("Debug", false).restart().says("Log at level DEBUG."),
            flag("EnableSyslog", false)
                    .restart()
                    .notYet()
                    .says("Also send log lines of level INFO and above to the local syslog."),
            text("ListenAddress", ":3000")
                    .restart()
                    .says("Listen address of the web UI and API, `[host]:port`; no host = all addresses."),
            text("ListenSocket")
                    .restart()
                    .says("Unix socket to listen on instead of TCP, without TLS. Members of a Raft cluster need"
                            + " TCP."),
            text("URLPrefix")
                    .restart()
                    .says("Path prefix of the web UI and API behind a shared proxy, such as `/orchestrator`."),
            text("StatusEndpoint", "/api/status")
                    .restart()
                    .says("Additional path of the status check; `URLPrefix` is not added. `/api/status` stays"
                            + " available."),
            text("WebMessage").notYet().says("Banner text for the web UI."),
            text("RemoveTextFromHostnameDisplay")
                    .notYet()
                    .says("Text that the web UI omits from host names, such as a common domain."),
            hostPatterns("ProblemIgnoreHostnameFilters").says("Servers that are never listed as problems."),
            text("AuditLogFile")
                    .restart()
                    .says("File to which each audit record is appended, fields separated by tabs."),
            flag("AuditToSyslog", false)
                    .restart()
                    .says("Send audit records to the local syslog, through the program `logger`."),
            flag("AuditToBackendDB", true)
                    .restart()
                    .says("Store audit records in the replicated state, for the audit API. Off by default in"
                            + " orchestrator."),
            count("AuditPurgeDays", 7)
                    .says("Age at which audit records, detections and finished recoveries are deleted."),
            text("GraphiteAddr").restart().notYet().says("`host:port` of a Graphite plaintext listener; empty = off."),
            text("GraphitePath")
                    .restart()
                    .notYet()
                    .says("Prefix of Graphite metric names; `{hostname}` expands to this node's name."),
            flag("GraphiteConvertHostnameDotsToUnderscores", true)
                    .restart()
                    .notYet()
                    .says("Replace dots in `{hostname}` with `_`, so that it stays one path element."),
            integer("GraphitePollSeconds", 60)
                    .restart()
                    .notYet()
                    .says("Interval of the Graphite export; 0 or less = off. Always 60 s in orchestrator."),
            word("PrependMessagesWithOrcIdentity", "", "", "none", "FQDN", "hostname", "custom")
                    .otherwise("none")
                    .from(Origin.PERCONA)
                    .restart()
                    .says("Node name to put before each API message."),
            text("CustomOrcIdentity")
                    .from(Origin.PERCONA)
                    .restart()
                    .says("The name used when `PrependMessagesWithOrcIdentity` is `custom`."),
            flag("PrometheusEnabled", true)
                    .from(Origin.PROXYSQL)
                    .restart()
                    .notYet()
                    .says("Serve Prometheus metrics at `/metrics`."));

    private ProcessKeys() {}
}
