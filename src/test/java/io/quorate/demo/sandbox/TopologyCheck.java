package io.quorate.demo.sandbox;

import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The state of the reachable servers, read over one connection each. After any recovery the following must hold:
 * exactly one server is writable, all others replicate from it directly or indirectly, and none has a transaction that
 * the primary lacks.
 */
public record TopologyCheck(List<Entry> entries) {

    public TopologyCheck {
        entries = List.copyOf(entries);
    }

    /**
     * The state of one server.
     *
     * @param source the configured source, whether or not replication runs; empty if the server is not a replica
     * @param received all transactions that are executed or in the relay log
     */
    public record Entry(
            SandboxServer server,
            boolean isReadOnly,
            Optional<InstanceKey> source,
            boolean isReplicating,
            String replicationError,
            GtidSet executed,
            GtidSet received) {}

    /** @throws SandboxException if a server does not answer */
    public static TopologyCheck of(Collection<SandboxServer> servers) {
        return new TopologyCheck(servers.stream().map(TopologyCheck::readEntry).toList());
    }

    /** Polls until there are no problems or the timeout expires, and returns the last check. */
    public static TopologyCheck awaitHealthy(Collection<SandboxServer> servers, Duration timeout) {
        List<TopologyCheck> lastCheck = new ArrayList<>(List.of(of(servers)));
        Poll.until(timeout, () -> {
            lastCheck.set(0, of(servers));
            return lastCheck.get(0).problems().isEmpty();
        });
        return lastCheck.get(0);
    }

    private static Entry readEntry(SandboxServer server) {
        ReplicationSql sql = new ReplicationSql(server.installation());
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement()) {
            boolean isReadOnly =
                    !queryFirstValue(statement, "SELECT @@read_only").equals("0");
            GtidSet executed = GtidSet.parse(queryFirstValue(statement, sql.position()));
            try (ResultSet status = statement.executeQuery(sql.status())) {
                if (!status.next()) {
                    return new Entry(server, isReadOnly, Optional.empty(), false, "", executed, executed);
                }
                boolean isRunning = "Yes".equals(status.getString(sql.ioRunningColumn()))
                        && "Yes".equals(status.getString(sql.sqlRunningColumn()));
                String retrievedGtidColumn = server.distribution().isMariaDb() ? "Gtid_IO_Pos" : "Retrieved_Gtid_Set";
                return new Entry(
                        server,
                        isReadOnly,
                        Optional.of(new InstanceKey(
                                status.getString(sql.sourceColumn("Host")), status.getInt(sql.sourceColumn("Port")))),
                        isRunning,
                        (status.getString("Last_IO_Error") + " " + status.getString("Last_SQL_Error")).strip(),
                        executed,
                        GtidSet.parse(Objects.requireNonNullElse(status.getString(retrievedGtidColumn), ""))
                                .union(executed));
            }
        } catch (SQLException e) {
            throw new SandboxException(server + " does not answer: " + e.getMessage(), e);
        }
    }

    private static String queryFirstValue(Statement statement, String query) throws SQLException {
        try (ResultSet row = statement.executeQuery(query)) {
            return row.next() ? Objects.requireNonNullElse(row.getString(1), "") : "";
        }
    }

    public List<SandboxServer> writableServers() {
        return entries.stream()
                .filter(entry -> !entry.isReadOnly())
                .map(Entry::server)
                .toList();
    }

    /** The only writable server; empty if there are none or several. */
    public Optional<SandboxServer> primary() {
        List<SandboxServer> writableServers = writableServers();
        return writableServers.size() == 1 ? Optional.of(writableServers.get(0)) : Optional.empty();
    }

    /** The union of the GTIDs that the servers have received. */
    public GtidSet received() {
        return entries.stream().map(Entry::received).reduce(GtidSet.parse(""), GtidSet::union);
    }

    /** Describes each problem in one sentence. */
    public List<String> problems() {
        return problems(GtidSet.parse(""));
    }

    /** @param errantGtids transactions that a test put on a replica on purpose */
    public List<String> problems(GtidSet errantGtids) {
        Optional<Entry> primary =
                primary().flatMap(server -> entryOf(server.key())).filter(entry -> !entry.isReplicating());
        if (primary.isEmpty()) {
            return List.of("expected one writable server that does not replicate; writable: " + writableServers()
                    + "; servers: " + describe());
        }
        List<String> problems = new ArrayList<>();
        for (Entry entry : entries) {
            if (!entry.equals(primary.get())) {
                if (!entry.isReplicating() || !isDownstreamOf(entry, primary.get())) {
                    problems.add(describe(entry) + "; it should replicate, directly or indirectly, from "
                            + primary.get().server());
                }
                GtidSet extraGtids =
                        entry.executed().subtract(primary.get().executed()).subtract(errantGtids);
                if (!extraGtids.isEmpty() && !wasWrittenAfterRead(extraGtids, primary.get())) {
                    problems.add(entry.server() + " has transactions that "
                            + primary.get().server() + " lacks: " + extraGtids.toLine());
                }
            }
        }
        return List.copyOf(problems);
    }

    /** Whether the primary has these transactions now, so it must have written them after its state was read. */
    private static boolean wasWrittenAfterRead(GtidSet extraGtids, Entry primary) {
        return GtidSet.parse(primary.server().replication().position()).contains(extraGtids);
    }

    private boolean isDownstreamOf(Entry replica, Entry primary) {
        Set<InstanceKey> visited = new HashSet<>();
        Optional<Entry> ancestor = Optional.of(replica);
        while (ancestor.isPresent() && visited.add(ancestor.get().server().key())) {
            if (ancestor.get().equals(primary)) {
                return true;
            }
            ancestor = ancestor.get().source().flatMap(this::entryOf);
        }
        return false;
    }

    private Optional<Entry> entryOf(InstanceKey key) {
        return entries.stream()
                .filter(entry -> entry.server().key().equals(key))
                .findFirst();
    }

    /** Describes all servers on one line. */
    public String describe() {
        return String.join("; ", entries.stream().map(TopologyCheck::describe).toList());
    }

    private static String describe(Entry entry) {
        return entry.server().key()
                + (entry.isReadOnly() ? " is read-only" : " is writable")
                + entry.source()
                        .map(source -> (entry.isReplicating() ? ", replicates from " : ", does not replicate from ")
                                + source
                                + (entry.replicationError().isEmpty() ? "" : " (" + entry.replicationError() + ")"))
                        .orElse(", has no source");
    }
}
